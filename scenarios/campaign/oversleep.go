package campaign

import (
	"slices"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/explain/accepted"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// SpareEarlierGates sets Sparing to the locks whose accepted defects, with those of a baseline, were recorded by a
// release without oversleeping.
func (c *Campaign) SpareEarlierGates(b *Baseline) {
	c.Sparing = nil
	for _, name := range c.Implementations {
		var entries []impl.KnownDefect
		for _, k := range b.acceptedFor(&Row{Implementation: name, Locks: c.Locks}) {
			entries = append(entries, k.KnownDefect)
		}
		listsViolations := func(s *scenarios.Scenario) bool { return len(b.of(s, name)) > 0 }
		if c.Oversleep && (accepted.PredateOversleep(entries) || slices.ContainsFunc(c.Scenarios, listsViolations)) {
			c.Sparing = append(c.Sparing, name)
		}
	}
}

// oversleepOf is how a seed oversleeps, by the fields of its row.
func oversleepOf(s *scenarios.Scenario, seed uint64, allowed, sparing, brief bool) runner.Oversleep {
	switch {
	case !allowed:
		return runner.Oversleep{}
	case sparing:
		return runner.OversleepOf(s, seed).Sparing()
	}
	o := runner.OversleepOf(s, seed)
	o.Brief = brief
	return o
}
