package runner

import (
	"context"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// tidy is a lock that cleans up in the background after an acquire that failed.
type tidy struct{ drawing }

func (l *tidy) Lock(ctx context.Context) error {
	trial, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	_, err := l.redis.SetNX(trial, l.key, "held", time.Minute).Result()
	if err != nil {
		go func() {
			for l.redis.Del(ctx, l.key).Err() != nil && ctx.Err() == nil {
				time.Sleep(100 * time.Millisecond)
			}
		}()
	}
	return err
}

// TestCleanUpIsOfItsCall checks that a clean-up is put down to the acquire that it is for, though that had sent nothing
// else, and the client has called again since.
func TestCleanUpIsOfItsCall(t *testing.T) {
	registerLibrary(t, "tidy", true, func(l drawing) impl.Lock { return &tidy{l} })
	s, err := scenarios.Parse("tidy.yaml", []byte(`
name: tidy
about: A client is cut off during its first call.
clients: 2
lock: {lease: 1m}
program:
  c1: [lock, unlock, lock, unlock]
  c2: [lock, work 5s, unlock]
faults: |
  cut c1-redis for 1500ms silent at start
until: 20s
`))
	if err != nil {
		t.Fatal(err)
	}
	outcome, err := Run(t, Setup{Scenario: s, Implementation: "tidy", Seed: 1, Trace: sim.HashOnly})
	if err != nil || outcome.Err != nil {
		t.Fatal(err, outcome)
	}
	first, cleaned := int64(0), false
	for _, e := range outcome.Timeline.Events {
		switch {
		case e.F == history.Acquire && e.Node == "c1" && first == 0:
			first = e.Index
		case e.F == history.Request && e.Node == "c1" && e.Command == "DEL" && !cleaned:
			if cleaned = true; e.Call != first {
				t.Errorf("the clean-up is of call %d, want %d", e.Call, first)
			}
		}
	}
	if !cleaned {
		t.Error("nothing was cleaned up")
	}
}
