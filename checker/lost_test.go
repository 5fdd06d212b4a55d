package checker

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

func TestHoldThatIsLostOnReturnIsEmpty(t *testing.T) {
	for after, want := range map[time.Duration]Result{0: Holds, time.Millisecond: Violated} {
		h := &history.History{Header: history.Header{Lock: "job", Resource: "store"}}
		add := func(at time.Duration, process int, how history.Type, f, key string) {
			h.Events = append(h.Events, history.Event{
				Index: int64(len(h.Events) + 1), Time: at, Process: process, Node: string(rune('a' + process)), Type: how, F: f,
				Key: key, Accepted: f == history.Applied,
			})
		}
		call := func(at time.Duration, process int, f string) {
			add(at, process, history.Invoke, f, "job")
			add(at, process, history.OK, f, "job")
		}
		call(0, 2, history.Acquire)
		call(time.Second, 2, history.Release)
		call(2*time.Second, 0, history.Acquire)
		call(3*time.Second, 1, history.Acquire)
		add(3*time.Second+after, 1, history.Info, history.Lost, "job")
		add(4*time.Second, 0, history.Info, history.Applied, "store")
		for _, v := range Check(h, Options{Properties: []Property{MutualExclusion, Resource}}) {
			if v.Result != want {
				t.Errorf("lost after %v: %v, want %s", after, v, want)
			}
		}
	}
}
