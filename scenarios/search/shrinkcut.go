package search

import (
	"time"

	"github.com/picklock-dev/picklock/scenarios/runner"
)

// mostRounds is how many rounds of a program dropRounds tries. A program with more is shortened by a cut.
const mostRounds = 10

// cutAt starts no round after a time. It is nil if that would leave out nothing.
func (c *candidate) cutAt(end time.Duration) *candidate {
	end = end.Truncate(time.Millisecond) + time.Millisecond
	until := roundest(end, end+end/10)
	if !c.repeats() || until >= c.Scenario.Until {
		return nil
	}
	d := c.clone()
	d.Scenario.Until, d.Scenario.Heal = until, min(d.Scenario.Heal, until)
	return d
}

// advanceFaults removes the rounds before a late fault. It comes before steps are dropped, since the fault must then
// hit an ever smaller window.
func (r *shrinking) advanceFaults() {
	if !r.best.repeats() {
		return
	}
	for i, fault := range r.best.Plan {
		for k, trigger := range fault.When {
			for _, at := range series(int64(time.Millisecond), int64(trigger.At/2)) {
				if r.change(func(c *candidate) { c.Plan[i].When[k].At, c.retimed = time.Duration(at), true }) {
					break
				}
			}
		}
	}
}

func (c *candidate) repeats() bool {
	for _, p := range c.Scenario.Programs { // order-free: it is asked whether any does
		if p.Rounds == 0 || p.Rounds > mostRounds {
			return true
		}
	}
	return false
}

// shortened returns a candidate that shows the violation, or its cut if that does too. A change that brings the
// violation forward is then not charged for the rounds that follow it.
func (r *shrinking) shortened(c *candidate, outcome *runner.Outcome) (*candidate, *runner.Outcome) {
	short := c.cutAt(r.violationEndIn(outcome))
	if short == nil {
		return c, outcome
	}
	short.retimed = c.retimed
	cutOutcome := r.showing(short)
	if cutOutcome == nil {
		return c, outcome
	}
	return short, cutOutcome
}

func (r *shrinking) violationEndIn(outcome *runner.Outcome) time.Duration {
	choice, _ := outcome.Find(r.Wanted)
	return choice.Violation.To
}

// mostGrowth is how many times more operations a run may have once something is left out. Without its pauses, a program
// whose lock fails at once would ask ten thousand times.
const mostGrowth = 2

// mostOperations keeps a run from growing beyond the one that was found. Only leaving out a fault or a condition is
// worth that: a client that no longer crashes goes on to release. Shorter times must not add rounds at all.
func (r *shrinking) mostOperations(c *candidate, size Size) int {
	now := r.size.Operations
	switch {
	case size.Faults < r.size.Faults || len(c.Scenario.Conditions) < len(r.best.Scenario.Conditions):
		return mostGrowth * now
	case c.retimed && c.repeats():
		return now
	}
	return min(mostGrowth*now, max(now, r.before.Operations))
}
