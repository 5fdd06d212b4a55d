package campaign

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/explain/severity"
)

func TestPrecondition(t *testing.T) {
	crash, restart := faults.Fault{Kind: faults.Crash}, faults.Fault{Kind: faults.Restart}
	pause := func(length time.Duration) faults.Fault { return faults.Fault{Kind: faults.Pause, For: length} }
	for _, test := range []struct {
		plan   faults.Plan // one a second; the violation comes after the second
		want   severity.Precondition
		length time.Duration
	}{
		{nil, severity.NoFault, 0},
		{faults.Plan{{Kind: faults.CancelCaller}}, severity.FailedCall, 0},
		{faults.Plan{crash, restart}, severity.OneFault, 0},
		{faults.Plan{crash, pause(time.Second)}, severity.SeveralFaults, 0},
		{faults.Plan{crash, pause(time.Hour)}, severity.SevereFault, time.Hour},
		{faults.Plan{crash, restart, pause(time.Hour)}, severity.OneFault, 0},
		{faults.Plan{{Kind: faults.FailOver}}, severity.SevereFault, 0},
	} {
		h := &history.History{Header: history.Header{Lease: time.Minute}}
		for i, f := range test.plan {
			h.Events = append(h.Events, history.Event{
				Time: time.Duration(i) * time.Second, F: history.FaultApplied, Node: "c1", Command: f.String(),
				Fault: &history.Fault{Kind: history.FaultKind(f.Kind.String())},
			})
		}
		if got := withPrecondition(severity.Severity{}, h, test.plan, time.Second); got.Needs != test.want ||
			got.Length != test.length {
			t.Errorf("%v: got %+v, want %s of %v", test.plan, got, test.want, test.length)
		}
	}
}
