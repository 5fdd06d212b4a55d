package summary

import (
	"fmt"

	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// expectedBugs lists the bug patterns of a row that passed, or without any, its violated properties.
func (s *Summary) expectedBugs(row *campaign.Row) (all []ci.Bug) {
	add := func(name string, seed uint64, reason campaign.Reason) {
		reason.Kind, reason.Seeds = campaign.KindViolated, scenarios.Seeds{{First: seed, Last: seed}}
		all = append(all, ci.Bug{Name: name, Seed: seed, Command: s.Rerun(row, reason)})
	}
	for _, m := range row.Mechanisms {
		add(fmt.Sprintf("%s (%s)", m.Name, m.Number), m.Seed, campaign.Reason{Mechanism: m.Number})
	}
	for _, p := range row.Properties {
		if p.First != nil && len(row.Mechanisms) == 0 {
			add(string(p.Property), p.Seed, campaign.Reason{Property: p.Property})
		}
	}
	return all
}
