package gate

import (
	"context"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// extraSeeds lie beyond the default seeds, except for some enumerated cases of a large program.
var extraSeeds = scenarios.Seeds{{First: 1001, Last: 100_000_000}}

// budgetParts returns the scenarios that generate their cases, and then the others. Each part gets an equal share of a
// budget, so an empty one is left out.
func budgetParts(all []*scenarios.Scenario) [][]*scenarios.Scenario {
	var generated, others []*scenarios.Scenario
	for _, s := range all {
		if s.Cases == scenarios.Generated {
			generated = append(generated, s)
		} else {
			others = append(others, s)
		}
	}
	return slices.DeleteFunc([][]*scenarios.Scenario{generated, others}, func(part []*scenarios.Scenario) bool {
		return len(part) == 0
	})
}

func (g *gate) hasTimeLeft(ctx context.Context) bool {
	now := time.Now()
	return ctx.Err() == nil && now.Before(g.SpendUntil) && (g.Deadline.IsZero() || now.Before(g.Deadline))
}

// runExtraSeeds runs some scenarios in turn for a time. The deadline only ends them sooner, and interrupts nothing,
// since the default seeds have passed.
func (g *gate) runExtraSeeds(
	ctx context.Context, part []*scenarios.Scenario, share time.Duration,
) ([]*campaign.Row, error) {
	if !g.Deadline.IsZero() {
		share = min(share, time.Until(g.Deadline))
	}
	spent, cancel := context.WithTimeout(ctx, share)
	defer cancel()
	c := g.Campaign
	c.Scenarios, c.Seeds, c.Enough, c.Journal, c.Progress = part, extraSeeds, spent.Done(), nil, g.follow
	return c.Run(ctx)
}
