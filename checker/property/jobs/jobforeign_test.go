package jobs_test

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
)

// The history is as 136acdfb recorded it: it has neither call IDs nor lock keys.
func TestUnknownLockKeyGoesByItsTTL(t *testing.T) {
	const ms = time.Millisecond
	for ttl, want := range map[time.Duration]checker.Result{920 * ms: checker.Violated, 850 * ms: checker.Holds} {
		write := func(node string, call int64, k history.KeyState) history.Event {
			return history.Event{
				Process: history.ProcessServer, Node: node, Type: history.Info, F: history.Request, Command: "EVAL", Call: call,
				Effect: &history.Effect{Keys: []history.KeyState{k}},
			}
		}
		h := &history.History{
			Header: history.Header{
				Lease: time.Second, Opaque: true, Job: &history.Job{}, Checks: &history.Checks{Effects: true},
			},
			Events: []history.Event{
				{Process: 0, Node: "c1", Type: history.Invoke, F: history.Acquire},
				{Process: 0, Node: "c1", Type: history.OK, F: history.Acquire},
				{Process: 1, Node: "c2", Type: history.Invoke, F: history.Acquire},
				write("c2", 3, history.KeyState{Key: "k", Created: true, Leased: true, Expires: ttl}),
				{Process: 1, Node: "c2", Type: history.OK, F: history.Acquire},
				write("c1", 1, history.KeyState{Key: "k", Gone: true}),
			},
		}
		for i := range h.Events {
			h.Events[i].Index = int64(i + 1)
		}
		got := checker.Check(h, checker.Options{Properties: []checker.Property{checker.ReleaseByOwner}})[0]
		if got.Result != want {
			t.Errorf("with a TTL of %v: %v, want %v", ttl, got, want)
		}
		if h.Events[0].CallID != 0 {
			t.Errorf("with a TTL of %v: the caller's history got the call ID %d, want it unchanged", ttl, h.Events[0].CallID)
		}
	}
}
