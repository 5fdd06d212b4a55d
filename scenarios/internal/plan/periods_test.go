package plan

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
)

func TestPeriodCasesLeaveEarlierSeedsAlone(t *testing.T) {
	for _, periods := range []Periods{CalendarPeriods, SlidingPeriods} {
		e, _ := NewEnumeration(stepsScenario(), impl.Guarantees{Job: impl.Job{Longest: time.Second, Every: time.Hour}})
		e.Steps, e.Version = everyKindOfStep().Steps, SurveyVersion
		before := e.Identities()
		e.Periods = periods
		e.Add(Step{Role: newPeriod, Name: "SET", Kind: RequestStep, Request: "acquire #1"})
		after := e.Identities()
		if len(after) != len(before)+len(periodRoles)+len(periodDisturbances) || !slices.Equal(after[:len(before)], before) {
			t.Fatalf("%s: the cases %v became %v", periods, before, after)
		}
		for _, c := range e.PeriodCases() {
			if _, _, err := e.WholeRun(c); err != nil {
				t.Errorf("%s: %s: %v", periods, c.Name(), err)
			}
		}
	}
}
