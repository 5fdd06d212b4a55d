package measure_test

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/measure"
)

// The run has requests during the first hold, the last hold and its release, and one after that.
func TestRequestsCoverTheLastRelease(t *testing.T) {
	request := func(command string) history.Event {
		return history.Event{Process: history.ProcessServer, Type: history.Info, F: history.Request, Command: command}
	}
	call := func(process int, kind history.Type, f string) history.Event {
		return history.Event{Process: process, Node: "c", Type: kind, F: f}
	}
	h := &history.History{Header: history.Header{Lock: "/lock"}}
	for i, e := range []history.Event{
		call(1, history.Invoke, history.Acquire), request("create"), call(1, history.OK, history.Acquire),
		call(2, history.Invoke, history.Acquire), call(3, history.Invoke, history.Acquire), request("event"),
		call(1, history.Invoke, history.Release), request("delete"), request("event"), request("event"),
		call(1, history.OK, history.Release), request("create"), call(2, history.OK, history.Acquire),
		call(2, history.Invoke, history.Release), call(2, history.OK, history.Release), call(3, history.OK, history.Acquire),
		request("create"), request("event"), call(3, history.Invoke, history.Release), request("delete"),
		call(3, history.OK, history.Release), request("exists"),
	} {
		e.Index, e.Time, e.Key = int64(i+1), time.Duration(i+1)*time.Millisecond, "/lock"
		h.Events = append(h.Events, e)
	}
	run, err := measure.Of(checker.NewTimeline(h))
	if err != nil {
		t.Fatal(err)
	}
	if s := run.Summary(); s.Handed != 3 || s.Requests != 5 || s.WakeUps != 4 {
		t.Errorf("%d grants with %d requests and %d wake-ups, want 3, 5 and 4", s.Handed, s.Requests, s.WakeUps)
	}
}
