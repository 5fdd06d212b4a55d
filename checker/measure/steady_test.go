package measure

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
)

// TestSteadyState has a slow warm-up in which one client takes all, then 40 grants in turn at 100 per second. A third
// client asks in the window and is never served.
func TestSteadyState(t *testing.T) {
	const ms = time.Millisecond
	var h history.History
	var now time.Duration
	add := func(client int, kind history.Type, f string, after time.Duration) {
		now += after
		h.Events = append(h.Events, history.Event{
			Index: int64(len(h.Events)), Time: now, Process: client, Type: kind, F: f, Key: "job",
		})
	}
	var requests []time.Duration
	for grant := range WithWarmUp(40) {
		client, wait := grant%2, 4*ms
		if grant < 10 {
			client, wait = 0, 94*ms
		} else if grant == 40 {
			add(2, history.Invoke, history.Acquire, 0)
		}
		add(client, history.Invoke, history.Acquire, 0)
		requests = append(requests, now+ms, now+2*ms)
		add(client, history.OK, history.Acquire, wait)
		if grant < 49 {
			add(client, history.Invoke, history.Release, 5*ms)
			add(client, history.OK, history.Release, ms)
		}
	}
	run, err := Of(checker.NewTimeline(&h))
	if err != nil {
		t.Fatal(err)
	}
	run.Requests, run.Busy = requests, [][]Period{{{0, now - 300*ms}}, {{now - 50*ms, now + time.Hour}}}
	s := run.SteadyState()
	if s.Got != 40 || s.Span != 400*ms || s.Requests != 80 || s.Busy != 100*ms || s.JainGrants != 666_666 {
		t.Errorf("%d grants in %v, %d requests, busy for %v, fairness %d", s.Got, s.Span, s.Requests, s.Busy, s.JainGrants)
	}
	// The window has 40 waits of 4 ms and one that is open after 94 ms.
	if w := s.Window; w.Rounds != 13 || w.Queued != 254*ms || w.Waited.Round(ms) != 254*ms {
		t.Errorf("the window is %+v", w)
	}
	if s.Waits.Quantile(1000) != int64(4*ms) || !slices.Equal(s.Unfinished, Distribution{int64(94 * ms)}) {
		t.Errorf("the waits are %v, and %v unfinished", s.Waits, s.Unfinished)
	}
}
