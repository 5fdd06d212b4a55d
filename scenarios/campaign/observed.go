package campaign

import (
	"strings"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// observed marks a task as a trial. Thousands of cases share a few workloads, so the faults travel apart from the
// scenario, which a worker then parses only once.
type observed struct {
	Faults []string `json:"faults,omitempty"`
	Stage  int      `json:"stage,omitempty"`
}

func observedTask(place int, t trial.Trial) task {
	s, o := *t.Setup.Scenario, &observed{Stage: t.Stage}
	for _, template := range s.Faults {
		o.Faults = append(o.Faults, template.String())
	}
	s.Faults, t.Setup.Scenario = nil, nil
	return task{
		Place: place, Implementation: t.Setup.Implementation, Scenario: string(s.YAML()), Record: &t.Setup, Observed: o,
	}
}

// observedScenario puts the scenario of a trial together again.
func (p performer) observedScenario(t task) (*scenarios.Scenario, error) {
	shared, err := p.parse(t.Scenario)
	if err != nil {
		return nil, err
	}
	s := *shared
	s.Faults, err = faults.ParseTemplates(strings.Join(t.Observed.Faults, "\n"), s.Lease)
	return &s, err
}

func (p performer) parse(text string) (s *scenarios.Scenario, err error) {
	const mostKept = 256 // each drawn case has a workload of its own
	if p.scenarios[text] == nil {
		if len(p.scenarios) >= mostKept {
			clear(p.scenarios)
		}
		p.scenarios[text], err = scenarios.Parse(scenarios.ScenarioFile, []byte(text))
	}
	return p.scenarios[text], err
}
