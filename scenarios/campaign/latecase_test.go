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
	var early, leftOutByRank uint64
	for seed := range scenarios.SeedsUpTo(cases).All() {
		switch isLate := row.IsLateCase(seed); {
		case seed > plan.FormerLimit && !isLate:
			t.Errorf("seed %d is not late, although 006e92f2 left it out", seed)
		case seed <= plan.FormerLimit && isLate:
			leftOutByRank = seed
		case !isLate:
			early = seed
		}
	}
	if early == 0 || leftOutByRank == 0 {
		t.Fatalf("among the first cases, %d is early and %d late; want one of each", early, leftOutByRank)
	}
	defect := Defect{Name: "data/stale/unlocked-read", Signature: "ship()"}
	defect.Seed = leftOutByRank
	row.FirstPass = map[uint64]CaseResult{leftOutByRank: {Defect: &defect}, early: {Passed: true}}
	if !row.OnlyLateCasesShow(defect) {
		t.Error("a defect of a late case is not late")
	}
	row.FirstPass[early] = CaseResult{Defect: &defect}
	if row.OnlyLateCasesShow(defect) {
		t.Error("a defect is late although an early case shows it too")
	}
	row.Scenario.Source = "own.yaml"
	if row.IsLateCase(uint64(cases)) {
		t.Error("a case within the limit of a user's file is late")
	}
}
