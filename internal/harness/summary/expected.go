package summary

import (
	"fmt"

	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// ExpectedBug is one that a row has found, with the first seed that shows it.
type ExpectedBug struct {
	Name string
	// Word is the name without the code of a pattern.
	Word   string
	Seed   uint64
	wanted runner.Wanted
}

// Find picks the bug's violation from a run of its seed.
func (b ExpectedBug) Find(outcome *runner.Outcome) (runner.Choice, bool) {
	return outcome.Find(b.wanted)
}

// ExpectedBugs lists the bug patterns of a row that passed, or without any, its violated properties.
func ExpectedBugs(row *campaign.Row) (all []ExpectedBug) {
	for _, m := range row.Mechanisms {
		name := fmt.Sprintf("%s (%s)", m.Name, m.Number)
		all = append(all, ExpectedBug{name, m.Name, m.Seed, runner.Wanted{Mechanism: m.Number}})
	}
	for _, p := range row.Properties {
		if p.First != nil && len(row.Mechanisms) == 0 {
			name := string(p.Property)
			all = append(all, ExpectedBug{name, name, p.Seed, runner.Wanted{Property: p.Property}})
		}
	}
	return all
}

func (s *Summary) expectedBugs(row *campaign.Row) (all []ci.Bug) {
	for _, b := range ExpectedBugs(row) {
		reason := campaign.Reason{
			Kind: campaign.KindViolated, Seeds: scenarios.Seeds{{First: b.Seed, Last: b.Seed}},
			Mechanism: b.wanted.Mechanism, Property: b.wanted.Property,
		}
		all = append(all, ci.Bug{Name: b.Name, Seed: b.Seed, Command: s.Rerun(row, reason)})
	}
	return all
}
