package campaign

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func TestLateCasesAreThoseBeyondTheFormerLimit(t *testing.T) {
	job := impl.Entry{Name: "job", Library: true, Guarantees: impl.Guarantees{Job: impl.Job{Longest: time.Second}}}
	survey := plan.Survey{Version: plan.SurveyVersion}
	for i := range 40 {
		survey.Add(plan.Step{
			Role: "refused", Name: "INCR", Source: fmt.Sprint("job.py:", i), Kind: plan.RequestStep, Request: "acquire #1",
			Behind: true, InCall: true,
		})
	}
	for i := range 40 {
		survey.Add(plan.Step{
			Role: "winner", Name: "get", Source: fmt.Sprint("store.py:", i), Kind: plan.StoreStep, Request: "acquire #1",
			InCall: true,
		})
	}
	suite := scenarios.Suite(job, 1, time.Minute)
	steps := suite[slices.IndexFunc(suite, func(s *scenarios.Scenario) bool { return s.Name == "job-steps" })]
	row := &Row{
		Scenario: plan.WithSurvey(steps, job.Guarantees, survey.String()), Implementation: job.Name,
		Locks: (*runner.Locks)(nil).With(job),
	}
	row.Seeds = row.DefaultSeeds()
	cases := len(row.enumeration().Cases())
	countLate := func() (late int) {
		for seed := range scenarios.SeedsUpTo(cases).All() {
			if row.IsLateCase(seed) {
				late++
			}
		}
		return late
	}
	if late := countLate(); late == 0 || late != cases-plan.FormerLimit {
		t.Errorf("%d of %d cases are late", late, cases)
	}
	row.Scenario.Source = "own.yaml"
	if late := countLate(); late != 0 {
		t.Errorf("%d cases of a user's file are late", late)
	}
}
