package jobs_test

import (
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
)

// An outage resets the connections to a server, which can fail a later write of data. The time server keeps none.
func TestOnlyAnOutageOfTheDataServerExcusesAnInvariant(t *testing.T) {
	for machine, want := range map[string]checker.Result{"redis": checker.Unknown, "timeserver": checker.Violated} {
		h := &history.History{
			Header: history.Header{
				Opaque: true, Job: &history.Job{Invariant: true}, LockKeys: []string{"lock"},
				Checks: &history.Checks{Effects: true},
			},
			Events: []history.Event{
				{
					Process: history.ProcessFault, Node: machine, Type: history.Info, F: history.FaultApplied,
					Fault: &history.Fault{Kind: history.FaultDown},
				},
				{Node: "c1", Type: history.Invoke, F: history.Acquire, CallID: 2},
				{
					Process: history.ProcessServer, Node: "c1", Type: history.Info, F: history.Request, Command: "INCR", CallID: 2,
					Effect: &history.Effect{Keys: []history.KeyState{{Key: "charges", Aside: true}}}, Aside: true,
				},
				{Node: "c1", Type: history.Info, F: history.Return, CallID: 2},
				{Node: "c1", Type: history.Fail, F: history.Acquire, CallID: 2},
				{Node: "c1", Type: history.Info, F: history.Asserted, Error: "charged twice"},
			},
		}
		for i := range h.Events {
			h.Events[i].Index = int64(i + 1)
		}
		got := checker.Check(h, checker.Options{Properties: []checker.Property{checker.Invariant}})[0]
		if got.Result != want {
			t.Errorf("after an outage of %s: %v, want %v", machine, got, want)
		}
		if got.GaveUp {
			t.Errorf("after an outage of %s: %v, want a check that does not give up", machine, got)
		}
	}
}
