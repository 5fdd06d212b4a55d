package runner

import (
	"testing"

	"github.com/picklock-dev/picklock/checker"
)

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
		c.setup.Oversleep = sparing
		rec = c.record(t)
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
