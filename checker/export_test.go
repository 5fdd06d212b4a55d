package checker_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// TestClaims checks what is told of claims that end in different ways; when they start and end is for the tests of the
// properties.
func TestClaims(t *testing.T) {
	const second = time.Second
	event := func(at time.Duration, process int, kind history.Type, f string) history.Event {
		node := fmt.Sprintf("c%d", process)
		return history.Event{Time: at * second, Process: process, Node: node, Type: kind, F: f, Key: "job"}
	}
	deadline := event(2, 2, history.OK, history.Acquire)
	deadline.Deadline, deadline.Token = 3*second, 7
	h := &history.History{Events: []history.Event{
		event(0, 1, history.Invoke, history.Acquire),
		event(0, 2, history.Invoke, history.Acquire),
		event(0, 3, history.Invoke, history.Acquire),
		event(1, 1, history.OK, history.Acquire),
		deadline,
		event(4, 1, history.Invoke, history.Release),
		event(5, 3, history.OK, history.Acquire),
		event(6, 3, history.Info, history.Crash),
		event(6, 1, history.Info, history.Release),
		event(6, 1, history.Invoke, history.TryAcquire),
		event(7, 1, history.OK, history.TryAcquire),
		event(8, 2, history.Invoke, history.Release),
	}}
	for i := range h.Events {
		h.Events[i].Index = int64(i + 1)
	}
	want := []checker.Claim{
		{Process: 1, Start: 1, End: 4, Acquire: 4, EndEvent: 6, Ending: timeline.EndsReleased},
		{Process: 2, Start: 2, End: 3, Acquire: 5, Ending: timeline.EndsExpired, Token: 7},
		{Process: 3, Start: 5, End: 6, Acquire: 7, EndEvent: 8, Ending: timeline.EndsCrashed},
		{Process: 1, Start: 7, End: 8, Acquire: 11, Ending: timeline.EndsNot},
	}
	for i := range want {
		w := &want[i]
		w.Lock, w.Node = "job", fmt.Sprintf("c%d", w.Process)
		w.Start, w.End = w.Start*second, w.End*second
	}
	if diff := cmp.Diff(want, checker.Claims(checker.NewTimeline(h))); diff != "" {
		t.Errorf("claims differ (-want +got):\n%s", diff)
	}
}

// TestClaimsOfNothing gives no claims for a history that is not well-formed, and does not look at it any further.
func TestClaimsOfNothing(t *testing.T) {
	h, err := history.Decode(strings.NewReader(`{"schema":"picklock-history/1","seed":1}`))
	if err != nil {
		t.Fatal(err)
	}
	if claims := checker.Claims(checker.NewTimeline(&h)); len(claims) != 0 {
		t.Errorf("a history without events has the claims %v", claims)
	}
	h.Events = []history.Event{{Index: 1, Process: 1, Type: history.OK, F: history.Release, Key: "job"}}
	if claims := checker.Claims(checker.NewTimeline(&h)); len(claims) != 0 {
		t.Errorf("a return without a call has the claims %v", claims)
	}
}
