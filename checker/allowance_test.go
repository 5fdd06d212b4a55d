package checker

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

func TestBoundsFollowFromAllowances(t *testing.T) {
	const s = time.Second
	type allowed struct {
		cause  string
		length time.Duration
	}
	for name, c := range map[string]struct {
		opaque bool
		events []allowed
		want   Bounds
	}{
		"none":                 {want: Bounds{5 * s, 5 * s}},
		"a user-supplied lock": {opaque: true, want: Bounds{5 * s, 10 * s}},
		"the longest timeout and backoff": {
			events: []allowed{{history.AllowTimeout, s}, {history.AllowTimeout, 3 * s}, {history.AllowBackOff, 2 * s}},
			want:   Bounds{10 * s, 10 * s},
		},
		"steps back add up": {
			events: []allowed{{history.AllowSetBack, s}, {history.AllowSetBack, 2 * s}}, want: Bounds{8 * s, 5 * s},
		},
		"they prolong a gate of user code": {
			opaque: true, events: []allowed{{history.AllowSetBack, 20 * s}}, want: Bounds{25 * s, 30 * s},
		},
		"a retransmission": {events: []allowed{{history.AllowRetransmission, s}}, want: Bounds{6 * s, 6 * s}},
		"a timeout beside a retransmission": {
			events: []allowed{{history.AllowTimeout, 2 * s}, {history.AllowRetransmission, 3 * s}}, want: Bounds{8 * s, 8 * s},
		},
		"an overdue message":      {events: []allowed{{history.AllowOverdue, s}}, want: Bounds{6 * s, 5 * s}},
		"the suite covers it":     {opaque: true, events: []allowed{{history.AllowOverdue, s}}, want: Bounds{5 * s, 10 * s}},
		"a floor above the bound": {events: []allowed{{history.AllowHandshake, 9 * s}}, want: Bounds{9 * s, 5 * s}},
		"a floor below it":        {events: []allowed{{history.AllowHandshake, s}}, want: Bounds{5 * s, 5 * s}},
	} {
		var events []history.Event
		for _, a := range c.events {
			events = append(events, history.Event{F: history.Allowance, Command: a.cause, Wait: a.length})
		}
		if got := BoundsOf(&history.Header{Opaque: c.opaque, Checks: &history.Checks{Grace: 5 * s}}, events); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestErrorsDuringAnElection(t *testing.T) { expectErrorsExcused(t, history.AllowElection) }

func TestErrorsBeforeARetransmission(t *testing.T) {
	expectErrorsExcused(t, history.AllowRetransmission)
}

func expectErrorsExcused(t *testing.T, cause string) {
	const s = time.Second
	for length, want := range map[time.Duration]Result{0: Violated, 5 * s: Holds, 9 * s: Unknown} {
		events := []history.Event{{Time: s, Process: history.ProcessFault, Type: history.Info, F: history.Healed}}
		for at := 2 * s; at < 5*s; at += s {
			events = append(events,
				history.Event{Time: at, Process: 1, Type: history.Invoke, F: history.Acquire, Key: "job"},
				history.Event{Time: at + s/10, Process: 1, Type: history.Info, F: history.Acquire, Key: "job", Error: "closed"})
		}
		events = append(events, history.Event{
			Time: 10 * s, Process: history.ProcessFault, Type: history.Info, F: history.Allowance,
			Command: cause, Wait: length,
		}, history.Event{Time: 10 * s, Process: history.ProcessFault, Type: history.Info, F: history.WorkloadEnd})
		for i := range events {
			events[i].Index = int64(i)
		}
		got := Check(&history.History{Events: events}, Options{Properties: []Property{Recovery}, LivenessBound: s})[0]
		if got.Result != want {
			t.Errorf("an allowance of %s: got %s, want %s", length, got, want)
		}
	}
}
