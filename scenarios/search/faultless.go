package search

import (
	"slices"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// WithoutFaults returns a run with a fixed plan, less its faults. It keeps those that only schedule, since they happen
// in a healthy system too.
func WithoutFaults(setup runner.Setup) runner.Setup {
	c := newCandidate(setup)
	c.Plan = slices.DeleteFunc(c.Plan, func(f faults.Fault) bool { return !f.Kind.Has(faults.Schedules) })
	c.Scenario.Conditions = plan.Present(c.Scenario, c.Plan) // or the plan stage would put their faults back
	return c.Setup
}
