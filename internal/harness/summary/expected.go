package summary

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// expectedBugs lists the bug patterns of a row that passed, and the violated properties that none of them explains.
func (s *Summary) expectedBugs(row *campaign.Row) (all []ci.Bug) {
	add := func(name string, seed uint64, reason campaign.Reason) {
		reason.Kind, reason.Seeds = campaign.KindViolated, scenarios.Seeds{{First: seed, Last: seed}}
		all = append(all, ci.Bug{Name: name, Seed: seed, Command: s.Rerun(row, reason)})
	}
	var explained []checker.Property
	for _, m := range row.Mechanisms {
		add(fmt.Sprintf("%s (%s)", m.Name, m.Number), m.Seed, campaign.Reason{Mechanism: m.Number})
		explained = append(explained, m.Properties...)
	}
	for _, p := range row.Properties {
		if p.First != nil && !slices.Contains(explained, p.Property) {
			add(string(p.Property), p.Seed, campaign.Reason{Property: p.Property})
		}
	}
	return all
}
