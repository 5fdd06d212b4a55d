package campaign

import (
	"strings"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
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
	s.Faults, t.Setup.Scenario, t.Setup.Unchecked = nil, nil, true
	return task{
		Place: place, Implementation: t.Setup.Implementation, Scenario: string(s.YAML()), Run: &t.Setup, Observed: o,
	}
}

// completeRun gives the run of a task its scenario if that has travelled apart, and checks it.
func (p performer) completeRun(t task) error {
	if t.Observed != nil {
		shared, err := p.parse(t.Scenario)
		if err != nil {
			return err
		}
		s := *shared
		s.Faults, err = faults.ParseTemplates(strings.Join(t.Observed.Faults, "\n"), s.Lease)
		if err != nil {
			return err
		}
		t.Run.Scenario = &s
	}
	return runner.Check(*t.Run)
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

// observe makes an unchecked run. The result is nil if the outcome has an error.
func (p performer) observe(setup runner.Setup, stage int) (*runner.Outcome, *trial.Result) {
	outcome := p.attempt(setup)
	if outcome.Err != nil {
		return outcome, nil
	}
	return outcome, trial.Read(&setup, outcome, stage)
}
