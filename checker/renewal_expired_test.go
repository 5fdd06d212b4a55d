package checker

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// A hold that has expired when it is granted breaks Renews only if no fault came before.
func TestRenewalOfHoldGrantedExpired(t *testing.T) {
	events := []history.Event{
		{Index: 1, Node: "c1", Type: history.Invoke, F: history.Acquire, Key: "job"},
		{Index: 2, Time: 10, Process: history.ProcessFault, Node: "c1", Type: history.Info, F: history.FaultApplied},
		{Index: 3, Time: 20, Node: "c1", Type: history.OK, F: history.Acquire, Key: "job", Deadline: 1, Count: 1},
		{Index: 4, Time: 30, Node: "c1", Type: history.Invoke, F: history.Release, Key: "job"},
	}
	check := func(events []history.Event) Verdict {
		return Check(&history.History{Header: history.Header{Lease: time.Second}, Events: events},
			Options{Properties: []Property{Renewal}, Guarantees: Guarantees{Leased: true, Renewed: true}})[0]
	}
	if v := check(events); v.Result == Violated {
		t.Errorf("after a fault: %v", v)
	}
	if v := check(slices.Delete(events, 1, 2)); v.Result != Violated || v.Violations[0].To < v.Violations[0].From {
		t.Errorf("without a fault: %v, %+v", v, v.Violations)
	}
}
