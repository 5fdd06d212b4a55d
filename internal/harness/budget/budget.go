// Package budget spends the time that is left once the default seeds have passed, for picklock.Test and the command.
package budget

import (
	"context"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// extraSeeds lie beyond all default seeds.
var extraSeeds = scenarios.Seeds{{First: 1001, Last: 100_000_000}}

// Spend runs further seeds of a suite until the deadline of spent: generated cases for half of the time, and then the
// other scenarios in turn, unless pass refuses the rows so far. It returns the rows in which a seed ran.
func Spend(
	ctx, spent context.Context, suite campaign.Campaign, pass func([]*campaign.Row) bool,
) (rows []*campaign.Row, err error) {
	deadline, _ := spent.Deadline()
	parts := split(suite.Scenarios)
	for i, part := range parts {
		share, cancel := context.WithTimeout(spent, time.Until(deadline)/time.Duration(len(parts)-i))
		suite.Scenarios, suite.Seeds, suite.Enough, suite.Journal = part, extraSeeds, share.Done(), nil
		more, err := suite.Run(ctx)
		cancel()
		if err != nil {
			return nil, err
		}
		if rows = append(rows, thatRan(more)...); !pass(rows) {
			break
		}
	}
	return rows, nil
}

// split returns the scenarios that generate their cases, and the others. It leaves out a part that is empty.
func split(all []*scenarios.Scenario) [][]*scenarios.Scenario {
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

// thatRan keeps the rows with a seed, each as if it had asked for no more. What its seeds have not exercised or shown
// is no reason against a pass, since the default seeds have.
func thatRan(rows []*campaign.Row) []*campaign.Row {
	rows = slices.DeleteFunc(rows, func(row *campaign.Row) bool { return row.Ran == 0 })
	for _, row := range rows {
		gaveUp := slices.ContainsFunc(row.Properties, func(p tally.Property) bool { return p.GaveUp > 0 })
		j := &row.Judgement
		j.Reasons = slices.DeleteFunc(j.Reasons, func(r campaign.Reason) bool {
			return r.Kind == campaign.KindUntested && !gaveUp || r.Kind == campaign.KindPass || r.Kind == campaign.KindEndedEarly
		})
		if j.Conclusion = campaign.AsExpected; len(j.Reasons) > 0 {
			j.Conclusion = j.Reasons[0].Conclusion
		}
		if row.EndedEarly && !row.Interrupted {
			row.Seeds = row.Seeds.Part(0, row.Ran)
		}
	}
	return rows
}
