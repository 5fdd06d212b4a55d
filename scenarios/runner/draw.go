package runner

import "github.com/picklock-dev/picklock/scenarios/internal/plan"

// drawn is the case that the seed has drawn; zero for a fixed plan.
type drawn plan.Case

// describe tells the outcome where the faults of its plan came from.
func (d *drawn) describe(outcome *Outcome) {
	outcome.Origins, outcome.Swarmed, outcome.Targeted = d.Templates, d.Swarmed, d.Targeted
}

// draw settles the scenario's faults for the seed.
func (r *run) draw() {
	r.drawn = drawn(plan.Draw(r.scenario, r.expectation, r.setup.Seed, r.setup.Strategy))
	r.setup.Plan = append(r.setup.Plan, r.drawn.Faults...)
}
