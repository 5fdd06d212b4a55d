package runner

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
)

func TestSavedHistoryGetsTheVerdictsOfItsRun(t *testing.T) {
	allowed := 0
	someRows(func(s *scenarios.Scenario, implementation string) {
		o := mustRun(t, Setup{Scenario: s, Implementation: implementation, Seed: 2})
		var file bytes.Buffer
		if err := history.Encode(&file, o.Timeline.History); err != nil {
			t.Fatal(err)
		}
		saved, err := history.Decode(&file)
		if err != nil {
			t.Fatal(err)
		}
		options := checker.RecordedOptions(&saved)
		if got := checker.Check(&saved, options); !reflect.DeepEqual(got, o.Verdicts) {
			t.Errorf("%s with %s: the saved history gives %v, the run %v", s.Name, implementation, got, o.Verdicts)
		}
		if options.LivenessBound > s.Grace {
			allowed++
		}
	})
	if allowed == 0 && !testing.Short() {
		t.Error("no run had an allowance")
	}
}
