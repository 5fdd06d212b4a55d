package mechanism

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

func TestFailoversAreReadFromTypedFaultsFirst(t *testing.T) {
	const text = "fail over redis losing nothing while the old one goes on for 1s at 1s"
	const failOver = history.FaultFailOver
	all := [3]bool{true, true, true}
	for name, test := range map[string]struct {
		text  string
		fault *history.Fault
		want  [3]bool
	}{
		"typed":            {"any words", &history.Fault{Kind: failOver, Kept: new(true), For: time.Second}, all},
		"against text":     {text, &history.Fault{Kind: failOver, Kept: new(false)}, [3]bool{true, false, false}},
		"another kind":     {text, &history.Fault{Kind: history.FaultPause}, [3]bool{}},
		"typed, but old":   {text, &history.Fault{Kind: failOver, For: time.Second}, all},
		"untyped":          {"fail over redis at 1s", nil, [3]bool{true, false, false}},
		"untyped, a crash": {"crash redis at 1s", nil, [3]bool{}},
	} {
		is, kept, goesOn := readFailover(&history.Event{F: history.FaultApplied, Command: test.text, Fault: test.fault})
		if got := [3]bool{is, kept, goesOn}; got != test.want {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}
