package measure

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

func TestSpanCoversWaitsInVain(t *testing.T) {
	at := func(second, process int, kind history.Type, f string) history.Event {
		return history.Event{Time: time.Duration(second) * time.Second, Process: process, Type: kind, F: f, Key: "k"}
	}
	hold := []history.Event{
		at(1, 1, history.Invoke, history.Acquire), at(2, 1, history.OK, history.Acquire),
		at(3, 1, history.Invoke, history.Release), at(4, 1, history.OK, history.Release),
	}
	request := at(5, 2, history.Invoke, history.TryAcquire)
	end := []history.Event{at(20, history.ProcessServer, history.Info, history.Request)}
	for name, c := range map[string]struct {
		hold, after []history.Event
		want        time.Duration
	}{
		"nobody waits":     {hold, nil, 2 * time.Second},
		"gives up":         {hold, []history.Event{request, at(8, 2, history.Fail, history.TryAcquire)}, 7 * time.Second},
		"crashes":          {hold, []history.Event{request, at(9, 2, history.Info, history.Crash)}, 8 * time.Second},
		"waits to the end": {hold, []history.Event{request}, 19 * time.Second},
		"no grant at all":  {nil, []history.Event{request}, 15 * time.Second},
	} {
		h := &history.History{Events: slices.Concat(c.hold, c.after, end)}
		for i := range h.Events {
			h.Events[i].Index = int64(i + 1)
		}
		if got := measured(t, h).Summary().Span; got != c.want {
			t.Errorf("%s: the span is %v, want %v", name, got, c.want)
		}
	}
}

func TestAJobWaitsUnlessItSkips(t *testing.T) {
	run := measured(t, &history.History{Header: history.Header{Job: &history.Job{}}, Events: []history.Event{
		{Index: 1, Process: 1, Type: history.Invoke, F: history.Acquire, Key: "k"},
		{Index: 2, Process: 2, Type: history.Invoke, F: history.Acquire, Key: "k"},
		{Index: 3, Time: 1, Process: 1, Type: history.Fail, F: history.Acquire, Key: "k"},
		{Index: 4, Time: 2, Process: 2, Type: history.Fail, F: history.Acquire, Key: "k"},
	}})
	run.MarkSkipped([]int64{2})
	if got := run.Unfinished(); !slices.Equal(got, Distribution{1}) {
		t.Errorf("the unfinished waits are %v, want only that of the first call", got)
	}
}

func TestALoopLacksALeaderUntilTheRunEnds(t *testing.T) {
	run := measured(t, &history.History{Header: history.Header{Loop: &history.Loop{}}, Events: []history.Event{
		{Index: 1, Process: 1, Type: history.Invoke, F: history.Acquire, Key: "k"},
		{Index: 2, Time: time.Second, Process: 1, Type: history.Info, F: history.Duty},
		{Index: 3, Time: 2 * time.Second, Process: 1, Type: history.Info, F: history.Return},
		{Index: 4, Time: 2 * time.Second, Process: 1, Type: history.Fail, F: history.Acquire, Key: "k"},
		{Index: 5, Time: 30 * time.Second, Process: history.ProcessFault, Type: history.Info, F: history.WorkloadEnd},
	}})
	loop := run.Summary().Loop
	if !slices.Equal(loop.Leaderless, Distribution{int64(28 * time.Second)}) || loop.LongestGap != 29*time.Second {
		t.Errorf("got %+v, want 28 s without a leader and 29 s without a duty", loop)
	}
}
