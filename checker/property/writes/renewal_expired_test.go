package writes_test

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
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
	check := func(events []history.Event) checker.Verdict {
		return checker.Check(&history.History{Header: history.Header{Lease: time.Second}, Events: events},
			renewalOnly(checker.Guarantees{Leased: true, Renewed: true}))[0]
	}
	if v := check(events); v.Result == checker.Violated {
		t.Errorf("after a fault: got %v, want no violation", v)
	}
	v := check(slices.Delete(events, 1, 2))
	if v.Result != checker.Violated {
		t.Fatalf("without a fault: got %v, want a violation", v)
	}
	if x := v.Violations[0]; x.To < x.From {
		t.Errorf("without a fault: the violation ends at %v, want %v or later", x.To, x.From)
	}
}
