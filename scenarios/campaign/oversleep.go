package campaign

import (
	"slices"

	"github.com/picklock-dev/picklock/internal/accepted"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// SpareEarlierGates sets Sparing to the locks whose accepted defects, with those of a baseline, were recorded by a
// release without oversleeping. Other traces could show a known bug under a name that they do not list. Such a release
// wrote no signatures.
func (c *Campaign) SpareEarlierGates(b *Baseline) {
	c.Sparing = nil
	for _, name := range c.Implementations {
		entries := slices.DeleteFunc(b.acceptedFor(&Row{Implementation: name, Locks: c.Locks}), func(k KnownDefect) bool {
			return accepted.IsWarning(k.Name)
		})
		earlier := len(entries) > 0 && !slices.ContainsFunc(entries, func(k KnownDefect) bool { return k.Signatures != "" })
		if c.Oversleep && (earlier || slices.ContainsFunc(c.Scenarios, func(s *scenarios.Scenario) bool {
			return len(b.of(s, name)) > 0
		})) {
			c.Sparing = append(c.Sparing, name)
		}
	}
}

// oversleepOf is how a seed oversleeps, by the fields of its row.
func oversleepOf(s *scenarios.Scenario, seed uint64, allowed, sparing bool) runner.Oversleep {
	switch {
	case !allowed:
		return runner.Oversleep{}
	case sparing:
		return runner.OversleepOf(s, seed).Sparing()
	}
	return runner.OversleepOf(s, seed)
}
