package gate

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Decide is the decision of a gate, for rows that have run without one.
func Decide(rows []*campaign.Row, o decide.Options) decide.Result {
	o.LongHolds = longHolds{}.completeFor(rows, o)
	return decide.Rows(rows, o)
}

// decideAndSpendBudget decides the rows. For as long as they pass, it adds the seeds for which there is time.
func (g *gate) decideAndSpendBudget(
	ctx context.Context, rows []*campaign.Row, besides []ci.Row,
) (decide.Result, error) {
	o := g.decideOptions()
	o.Besides, o.LongHolds = summary.ConcludeBesides(besides), g.longHolds.completeFor(rows, o)
	decided := decide.Rows(rows, o)
	parts := budgetParts(g.Campaign.Scenarios)
	for i := 0; i < len(parts) && g.hasTimeLeft(ctx) && decided.RowsPass(); i++ {
		more, err := g.runExtraSeeds(ctx, parts[i], time.Until(g.SpendUntil)/time.Duration(len(parts)-i))
		if err != nil {
			return decided, err
		}
		o.Extra = append(o.Extra, more...)
		decided = decide.Rows(rows, o)
	}
	return decided, nil
}

func (g *gate) decideOptions() decide.Options {
	o := decide.Options{
		Locks: g.Locks, Tolerate: g.Tolerate, OwnSeeds: len(g.Campaign.Seeds) > 0 || g.FewerSeeds, Records: g.Records,
		PlainBuild: g.PlainBuild,
	}
	if b := g.Campaign.Baseline; b != nil {
		o.Records = o.Records.With(b.Passing)
	}
	return o
}
