package runner

import (
	"errors"
	"testing"

	"github.com/picklock-dev/picklock/checker"
)

// Rerun says when a violation that a late waiter can have caused is confirmed by a sparing rerun.
type Rerun int

// If the rerun is left out, the outcome is Unconfirmed.
const (
	RerunAlways Rerun = iota
	RerunIfCheap
	RerunNever
)

// A rerun is cheap if it exceeds the events of the first run by less than this part of their limit.
const cheapRerunPart = 500

var errCostlyRerun = errors.New("the rerun has exceeded its budget")

// decide records and checks the case. A violation that a late waiter can have caused does not count: the case is run
// again, sparingly for the time in which the property is checked.
func (c *testCase) decide(t *testing.T) (*recording, *Outcome) {
	rec := c.record(t)
	for {
		c.setup.Unrecovered = c.check(rec).Unrecovered
		sparing := c.oversleepToConfirm(rec)
		if sparing == c.setup.Oversleep {
			return c.withProbeCalls(t, rec)
		}
		again := c.rerun(t, sparing, rec.steps)
		if again == nil {
			rec, outcome := c.withProbeCalls(t, rec)
			outcome.Unconfirmed = true
			return rec, outcome
		}
		rec = again
	}
}

// oversleepToConfirm is how a run must oversleep for its violations to count. For liveness that keeps the run up to
// the heal.
func (c *testCase) oversleepToConfirm(rec *recording) Oversleep {
	o, used := rec.outcome, c.setup.Oversleep
	switch {
	case o.Oversleep.After == 0 || used == used.Sparing():
	case c.rules.keepsOverlaps && o.violates(checker.MutualExclusion): // the table's counterexample must keep its overlap
	case o.violates(checker.Errors) || o.violates(checker.Order):
		return used.Sparing()
	case rec.oversleptAt >= c.scenario.Heal && o.violates(checker.Liveness):
		used.UntilHeal = true
	}
	return used
}

// rerun changes how the case oversleeps, and records it again. If Setup.Rerun forbids that, it returns nil and leaves
// the case as it was.
func (c *testCase) rerun(t *testing.T, sparing Oversleep, firstSteps int) *recording {
	if c.setup.Rerun == RerunNever {
		return nil
	}
	changed := *c
	changed.setup.Oversleep = sparing
	if c.setup.Rerun == RerunIfCheap {
		changed.stepBudget = firstSteps + c.stepLimit()/cheapRerunPart
	}
	rec := changed.record(t)
	if errors.Is(rec.outcome.Err, errCostlyRerun) {
		return nil
	}
	changed.stepBudget = 0
	*c = changed
	return rec
}
