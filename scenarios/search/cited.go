package search

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// cited is what a violation and its cause refer to.
type cited struct {
	// events are calls, returns and faults, by their indices in the history.
	events  []int64
	entries []*evidence.Entry
}

// citedBy explains a violation of a fully traced run.
func citedBy(o *runner.Outcome, v checker.Violation) cited {
	c := cited{events: slices.Clone(v.Events)}
	if o.Evidence == nil {
		return c
	}
	why := cause.Join(o.Timeline, o.Timeline.Header.Lock, o.Evidence).Explain(v)
	for _, e := range why.Entries() {
		c.entries = append(c.entries, e.Entry)
		c.events = append(append(c.events, e.Call), e.Faults...)
	}
	for _, e := range why.Events() {
		c.events = append(c.events, e.Index)
	}
	return c
}
