package runner

import (
	"cmp"
	"maps"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/scenarios/internal/survey"
)

// SurveyRequest asks for some of the runs that list the steps of a program.
type SurveyRequest struct {
	Scenario       *scenarios.Scenario
	Implementation string
	// Locks and WholeFlood are as in a Setup.
	Locks      *Locks `json:"-"`
	WholeFlood bool   `json:",omitempty"`
	// Part says which runs.
	Part survey.Request
}

// Surveyed is the result of Survey.
type Surveyed = survey.Reply

// Setup is that from which the runs of a survey are derived.
func (q *SurveyRequest) Setup() Setup {
	return Setup{Scenario: q.Scenario, Implementation: q.Implementation, Locks: q.Locks, Seed: 1, WholeFlood: q.WholeFlood}
}

// Survey makes the runs of one request. Enumerate makes a whole survey of them.
func Survey(t *testing.T, q SurveyRequest) (Surveyed, error) {
	c, err := newDriver(t, q.Setup())
	if err != nil {
		return Surveyed{}, err
	}
	if remote := c.remote(); remote != nil {
		return remote.Survey(q)
	}
	err = c.prepare()
	if err != nil {
		return Surveyed{}, err
	}
	return c.answer(q.Part)
}

// Enumerate returns the scenario of a setup. If that has enumerated cases and no survey yet, the result is a copy with
// the survey of the setup's lock, and with one seed for each case.
func Enumerate(t *testing.T, setup Setup) *scenarios.Scenario {
	return EnumerateBy(setup, func(s *survey.Surveyor, q SurveyRequest) {
		s.Complete(func(part survey.Request) (survey.Reply, error) {
			q.Part = part
			return Survey(t, q)
		})
	})
}

// EnumerateBy is Enumerate for package campaign, which has workers answer each part of the given request. If it stops
// early, the result has no survey and only the undisturbed cases.
func EnumerateBy(setup Setup, answer func(*survey.Surveyor, SurveyRequest)) *scenarios.Scenario {
	s := setup.Scenario
	if s == nil || s.Cases != scenarios.Enumerated {
		return s
	}
	entry, err := setup.Locks.lookup(setup.Implementation)
	if err != nil || s.Survey != "" {
		return s // a run reports the error
	}
	surveys, key := cmp.Or(setup.Locks, global).surveys, [2]string{setup.Implementation, string(s.YAML())}
	if setup.WholeFlood { // a flood can end a survey too
		key[1] += "whole"
	}
	if known, has := surveys.Load(key); has {
		return plan.WithSurvey(s, entry.Guarantees, known.(string))
	}
	e, _ := plan.NewEnumeration(s, entry.Guarantees) // only a survey can be invalid
	surveyor := survey.New(e)
	answer(surveyor, SurveyRequest{
		Scenario: s, Implementation: setup.Implementation, Locks: setup.Locks, WholeFlood: setup.WholeFlood,
	})
	if !surveyor.Done() {
		return plan.WithSurvey(s, entry.Guarantees, "")
	}
	surveys.Store(key, e.String())
	return plan.WithSurvey(s, entry.Guarantees, e.String())
}

// allInjected reports whether each fault of a case was. One that has a copy for each server needs to hit only one of
// them, since the others may not have the key yet.
func allInjected(o *Outcome) bool {
	injected := map[string]bool{}
	for i, f := range o.Plan {
		if f.Kind == faults.Evict {
			f.Node = "server"
		}
		injected[f.String()] = injected[f.String()] || i < len(o.Strikes) && o.Strikes[i] > 0
	}
	return !slices.Contains(slices.Collect(maps.Values(injected)), false) // order-free: all must be
}

// enumerated says which enumerated case a run was, and whether its disturbance came about; nil for any other run.
func (c *testCase) enumerated(rec *recording) *tally.Case {
	if c.setup.Scenario.Cases != scenarios.Enumerated {
		return nil
	}
	e, _ := plan.NewEnumeration(c.setup.Scenario, c.entry.Guarantees) // newCase has read it
	one, _ := e.CaseOf(c.seed)
	result := &tally.Case{Name: one.Name(), Role: one.Role(), Disturbance: one.Disturbance(), Seed: c.seed}
	if step := one.Step; step != nil {
		result.Step, result.Source, result.Under = step.Name, step.Source, step.Under
	}
	if allInjected(rec.Outcome) && (rec.gap.raced || !one.Races()) && rec.Unsupported == "" {
		result.Reached = 1
	}
	if checker.Overall(rec.Outcome.Verdicts) == checker.Violated {
		result.Violated = 1
	}
	return result
}
