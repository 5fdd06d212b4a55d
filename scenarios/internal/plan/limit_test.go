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
	survey.Add(Step{Role: "refused", Name: "job.py:1", Source: "job.py:1", Kind: LineStep, Behind: true, InCall: true})
	e, err := NewEnumeration(WithSurvey(stepsScenario(), enumeratedJob, survey.String()), enumeratedJob)
	if err != nil {
		t.Fatal(err)
	}
	if n := len(e.Cases()); n <= rankingLimit {
		t.Fatalf("there are only %d cases", n)
	}
	return e
}

func TestRankingKeepsLikelyCasesAndLockWrites(t *testing.T) {
	for _, lockWrites := range []int{1, 10, mostSteps[RequestStep]} {
		e := largeProgram(t, rankedVersion, lockWrites)
		all, seeds := e.Cases(), slices.Collect(e.SeedsWithin(rankingLimit).All())
		want := rankingLimit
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
	if got := earlier.SeedsWithin(rankingLimit); !slices.Equal(got, scenarios.SeedsUpTo(rankingLimit)) {
		t.Errorf("a survey of version 3 runs the seeds %v", got)
	}
	if got := current.SeedsWithin(5); !slices.Equal(got, scenarios.SeedsUpTo(5)) {
		t.Errorf("a limit of 5 runs the seeds %v", got)
	}
	sameName := func(a, b StepCase) bool { return a.Name() == b.Name() }
	if !slices.EqualFunc(earlier.Cases(), current.Cases(), sameName) {
		t.Error("the seeds name other cases than in a survey of version 3")
	}
}

func TestLimitLeavesOutOnlyCasesWithAFault(t *testing.T) {
	e := largeProgram(t, SurveyVersion, 1)
	all := e.Cases()
	if got := e.SeedsWithin(len(all)); !slices.Equal(got, scenarios.SeedsUpTo(len(all))) {
		t.Errorf("within the limit, the seeds are %v", got)
	}
	limit := len(all) - 50
	seeds, lateRaces := slices.Collect(e.faultFreeFirst(limit).All()), 0
	for seed := range e.rankedSeeds(rankingLimit).All() {
		if !slices.Contains(seeds, seed) {
			t.Errorf("%s is left out, although it ranks high", all[seed-1].Name())
		}
	}
	for i, c := range all {
		isRace := c.Step == nil || slices.Contains([]string{"rival-works", "holder-releases"}, c.Disturbance())
		if isRace && !slices.Contains(seeds, uint64(i+1)) {
			t.Errorf("%s is left out", c.Name())
		}
		if isRace && i >= limit {
			lateRaces++
		}
	}
	if len(seeds) != limit || lateRaces == 0 {
		t.Errorf("%d cases run, and %d races have later seeds", len(seeds), lateRaces)
	}
}

func TestOwnLimitKeepsItsCases(t *testing.T) {
	earlier, current := largeProgram(t, rankedVersion, 10), largeProgram(t, SurveyVersion, 10)
	for _, limit := range []int{rankingLimit, rankingLimit + 20} {
		if got, want := current.SeedsWithin(limit), earlier.SeedsWithin(limit); !slices.Equal(got, want) {
			t.Errorf("a limit of %d runs the seeds %v, want %v", limit, got, want)
		}
	}
}
