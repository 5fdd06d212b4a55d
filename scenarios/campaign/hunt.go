package campaign

import (
	"fmt"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

// Prey is what a campaign looks for that hunts, see Campaign.Until: a property to see violated, a mechanism to be
// recognised, by name or number, or both. Without either it is what the scenario says must be found in this lock, the
// most telling first, and where it says nothing, any broken guarantee.
func Prey(s *scenarios.Scenario, implementation, property, by string) ([]runner.Wanted, error) {
	if property == "" && !mechanism.Known(by) && checker.IsProperty(checker.Property(by)) {
		property, by = by, ""
	}
	if by != "" && !mechanism.Known(by) {
		return nil, fmt.Errorf("no bug pattern is named %q: want a number or a name, such as %s or %s", by,
			mechanism.LoserEnters.Ref, mechanism.LoserEnters.Name)
	}
	if property != "" && !checker.IsProperty(checker.Property(property)) {
		return nil, fmt.Errorf("no property is named %q: want one of %v", property, checker.Properties())
	}
	if property != "" || by != "" {
		return []runner.Wanted{{Property: checker.Property(property), Mechanism: by}}, nil
	}
	expectation, _ := s.Expects(implementation)
	var mechanisms, properties []runner.Wanted
	for _, find := range expectation.Find {
		if mechanism.Known(find.What) {
			mechanisms = append(mechanisms, runner.Wanted{Mechanism: find.What})
		} else {
			properties = append(properties, runner.Wanted{Property: checker.Property(find.What)})
		}
	}
	if all := append(mechanisms, properties...); len(all) > 0 {
		return all, nil
	}
	return []runner.Wanted{{}}, nil
}

// NeverInjected lists the faults that some seeds of the row have planned, and none has injected.
func (row *Row) NeverInjected() (faults []string) {
	for _, f := range row.Faults {
		if f.Planned > 0 && f.Struck == 0 {
			faults = append(faults, f.Text)
		}
	}
	return faults
}

// Portfolio lists the strategies that a hunt uses in turn: the scenario's own first, and the swarm only where there are
// faults to leave out.
func Portfolio(s *scenarios.Scenario, implementation string) []string {
	if s.Strategy == strategy.Mixed {
		return strategy.Portfolio()
	}
	var names []string
	if s.Strategy != "" {
		names = append(names, s.Strategy)
	}
	expectation, _ := s.Expects(implementation)
	for _, name := range strategy.Portfolio() {
		if name != s.Strategy && (name != strategy.Swarm || len(s.FaultsFor(expectation)) > 1) {
			names = append(names, name)
		}
	}
	return names
}
