package search

import (
	"slices"

	"github.com/picklock-dev/picklock/scenarios/internal/plan"
)

// dropConditions lifts each condition that the violation does not need, so that those which are left name its cause.
func (r *shrinking) dropConditions() {
	entry, err := r.best.Locks.Lookup(r.best.Implementation)
	if err != nil {
		return
	}
	for _, name := range slices.Backward(r.best.Scenario.Conditions) { // a long lease first, since it makes runs long
		before, size := r.best, r.size
		if !slices.Contains(before.Scenario.Conditions, name) {
			continue
		}
		c := before.clone()
		c.Scenario, c.Plan = plan.Lift(name, c.Scenario, c.Plan, entry.Lease)
		if r.tryAny(c) && before.settled() && !r.best.settled() {
			// One latency for all messages is not needed, but easier to read.
			r.best, r.size = before.clone(), size
			r.best.Scenario.Conditions = c.Scenario.Conditions
		}
	}
}
