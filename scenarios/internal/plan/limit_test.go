package plan

import (
	"fmt"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/scenarios"
)

// largeProgram has as many requests as a survey can list. The last ones write the lock key.
func largeProgram(t *testing.T, version, lockWrites int) *Enumeration {
	t.Helper()
	survey, steps := Survey{Version: version}, mostSteps[RequestStep]
	for i := range steps {
		step := Step{
			Role: "refused", Name: "INCR", Source: fmt.Sprint("job.py:", i), Kind: RequestStep, Request: "acquire #1",
			Behind: true, InCall: true,
		}
		if i >= steps-lockWrites {
			step.Name, step.Source, step.Lock = "SET", "lock.py:1", WritesLock
		}
		survey.Add(step)
	}
	e, err := NewEnumeration(WithSurvey(stepsScenario(), enumeratedJob, survey.String()), enumeratedJob)
	if err != nil {
		t.Fatal(err)
	}
	if n := len(e.Cases()); n <= defaultCases {
		t.Fatalf("there are only %d cases", n)
	}
	return e
}

func TestLimitKeepsLockWritesAndLikelyCases(t *testing.T) {
	for _, lockWrites := range []int{1, 10, mostSteps[RequestStep]} {
		e := largeProgram(t, SurveyVersion, lockWrites)
		all, seeds := e.Cases(), slices.Collect(e.SeedsWithin(defaultCases).All())
		want := defaultCases
		if lockWrites == mostSteps[RequestStep] {
			want = len(all)
		}
		if len(seeds) != want {
			t.Errorf("with %d writes, %d cases run; want %d", lockWrites, len(seeds), want)
		}
		for i, c := range all {
			if !slices.Contains(seeds, uint64(i+1)) && (c.IsLikely() || c.Step.Lock == WritesLock) {
				t.Errorf("with %d writes, %s is left out", lockWrites, c.Name())
			}
		}
	}
}

func TestEarlierSurveysAndSmallLimitsKeepTheFirstSeeds(t *testing.T) {
	earlier, current := largeProgram(t, 3, 10), largeProgram(t, SurveyVersion, 10)
	if got := earlier.SeedsWithin(defaultCases); !slices.Equal(got, scenarios.SeedsUpTo(defaultCases)) {
		t.Errorf("a survey of 006e92f2 runs the seeds %v", got)
	}
	if got := current.SeedsWithin(5); !slices.Equal(got, scenarios.SeedsUpTo(5)) {
		t.Errorf("a limit of 5 runs the seeds %v", got)
	}
	sameName := func(a, b StepCase) bool { return a.Name() == b.Name() }
	if !slices.EqualFunc(earlier.Cases(), current.Cases(), sameName) {
		t.Error("the seeds name other cases than in a survey of 006e92f2")
	}
}
