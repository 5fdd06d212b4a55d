package campaign

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// withFewerFaults keeps a gate from waiving a seed because of faults that its defect does not need. It leaves out one
// fault after the other, for as long as the defect stays. setup and outcome are those of the seed's traced run.
func (p performer) withFewerFaults(d Defect, setup runner.Setup, outcome *runner.Outcome, gate severity.Level) Defect {
	unprovoked := d.Severity
	unprovoked.Needs = severity.NoFault
	if unprovoked.Below(gate) || outcome.Err != nil {
		return d
	}
	setup.FixedPlan, setup.Decisions, setup.Unrecovered = true, outcome.Decisions, false
	plan := outcome.Plan
	for i := len(plan) - 1; i >= 0 && d.Severity.Below(gate); i-- {
		if i >= len(outcome.Strikes) || outcome.Strikes[i] == 0 {
			continue
		}
		setup.Plan = slices.Delete(slices.Clone(plan), i, i+1)
		smaller := p.attempt(setup)
		if smaller.Err != nil {
			break
		}
		if choice, shows := smaller.Find(runner.Wanted{Property: d.Property, Defect: d.Name}); shows {
			plan, d = setup.Plan, d.ShownBy(smaller, choice).withVariant()
		}
	}
	return d
}
