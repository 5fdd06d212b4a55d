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

// Enumerate returns the scenario of a setup. If that has enumerated cases and no survey yet, the result is a copy with
// the survey of the setup's lock, and with one seed for each case.
func Enumerate(t *testing.T, setup Setup) *scenarios.Scenario {
	return EnumerateBy(setup, func(s *survey.Surveyor, base Setup) {
		s.Complete(func(q survey.Request) (survey.Reply, error) {
			base.SurveyRequest = &q
			outcome, err := Finish(t, base)
			if err != nil {
				return survey.Reply{}, err
			}
			return outcome.SurveyReply, nil
		})
	})
}

// EnumerateBy is Enumerate for package campaign, which answers the surveyor with runs of the given setup. If it stops
// early, the result has no survey and only the undisturbed cases.
func EnumerateBy(setup Setup, answer func(*survey.Surveyor, Setup)) *scenarios.Scenario {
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
	surveyor := survey.New(e, survey.Rounds)
	answer(surveyor, Setup{
		Scenario: s, Implementation: setup.Implementation, Locks: setup.Locks, Seed: 1, WholeFlood: setup.WholeFlood,
	})
	if !surveyor.Done() {
		return plan.WithSurvey(s, entry.Guarantees, "")
	}
	surveys.Store(key, e.String())
	return plan.WithSurvey(s, entry.Guarantees, e.String())
}

func (s *Setup) isSurvey() bool { return s.SurveyRequest != nil || s.SurveyRounds > 0 }

// survey answers the setup's request, or else makes all rounds that it asks for.
func (c *testCase) survey(t *testing.T) *Outcome {
	if q := c.setup.SurveyRequest; q != nil {
		reply, err := c.answer(t, *q)
		return &Outcome{SurveyReply: reply, Err: err}
	}
	e, err := plan.NewEnumeration(c.setup.Scenario, c.entry.Guarantees)
	if err != nil {
		return &Outcome{Err: err}
	}
	survey.New(e, c.setup.SurveyRounds).Complete(func(q survey.Request) (reply survey.Reply, _ error) {
		if err == nil {
			reply, err = c.answer(t, q)
		}
		return reply, err
	})
	return &Outcome{Survey: e.String(), Err: err}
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
	if allInjected(rec.outcome) && (rec.gap.raced || !one.Races()) && rec.unsupported == "" {
		result.Reached = 1
	}
	if checker.Overall(rec.outcome.Verdicts) == checker.Violated {
		result.Violated = 1
	}
	return result
}
