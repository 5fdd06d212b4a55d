package timeline_test

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/sample"
)

var renewed = checker.Guarantees{Renewed: true}

func TestHoldThatIsLostOnReturnIsEmpty(t *testing.T) {
	for after, want := range map[time.Duration]checker.Result{0: checker.Holds, time.Millisecond: checker.Violated} {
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
		properties := []checker.Property{checker.MutualExclusion, checker.Resource}
		for _, v := range checker.Check(h, checker.Options{Properties: properties}) {
			if v.Result != want {
				t.Errorf("lost after %v: %v, want %s", after, v, want)
			}
		}
	}
}

// A failed Extend ends its hold at the call. That is no loss signal, even in the instant in which the hold began.
func TestFailedExtendIsNoLossOnReturn(t *testing.T) {
	h, err := sample.ParseScript(`
		1s c1 invoke acquire job
		1s c1 ok acquire job deadline=11s
		1s c1 invoke extend job
		1s fault info fault kind=cut from=c1 for=20s
		3s c1 info extend job
		3s c1 invoke release job`)
	if err != nil {
		t.Fatal(err)
	}
	h.Header = history.Header{Lease: 10 * time.Second, Opaque: true}
	v := checker.Check(h, checker.Options{Properties: []checker.Property{checker.Errors}, Guarantees: renewed})[0]
	if v.Result == checker.Violated {
		t.Errorf("got %v, want no violation", v)
	}
}

// A caller can be cancelled in the instant of its acquire, and still after its first write.
func TestWriteBeforeLossInOneInstant(t *testing.T) {
	h, err := sample.ParseScript(`
		0s c2 invoke acquire job
		0s c2 ok acquire job
		0.5s c2 invoke release job
		0.5s c2 ok release job
		1s c1 invoke acquire job
		1s c1 ok acquire job
		1s c1 invoke write store
		1s c1 info lost job
		2s c1 info applied store`)
	if err != nil {
		t.Fatal(err)
	}
	h.Header = history.Header{Lock: "job", Resource: "store", Opaque: true}
	v := checker.Check(h, checker.Options{Properties: []checker.Property{checker.Resource}, Guarantees: renewed})[0]
	if v.Result != checker.Holds {
		t.Errorf("got %v, want %v", v, checker.Holds)
	}
}
