package plan

import (
	"fmt"
	"testing"
)

func TestTheLimitCutsRepeatedLines(t *testing.T) {
	survey, s := Survey{Version: SurveyVersion}, stepsScenario()
	for i := range mostSteps[RequestStep] {
		survey.Add(Step{
			Role: "refused", Name: "SET", Source: fmt.Sprint("job.py:", i/2), Kind: RequestStep, Request: "acquire #1",
			Behind: true, Leased: true, InCall: true,
		})
	}
	e, err := NewEnumeration(WithSurvey(s, enumeratedJob, survey.String()), enumeratedJob)
	if err != nil {
		t.Fatal(err)
	}
	all, met := e.Cases(), map[[2]string]bool{}
	if len(all) <= rankingLimit {
		t.Fatalf("there are only %d cases", len(all))
	}
	for i, c := range all {
		if c.Step == nil {
			continue
		}
		if meeting := [2]string{c.Step.Source, c.Disturbance()}; i < rankingLimit {
			met[meeting] = true
		} else if !met[meeting] {
			t.Errorf("%s is cut, and no other case has %v", c.Name(), meeting)
		}
	}
}
