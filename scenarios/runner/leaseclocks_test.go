package runner

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/scenarios"
)

func TestLeasePassesOnTimeServerOfLockThatAsksIt(t *testing.T) {
	chance.Prepare(t)
	s, err := scenarios.Parse("s.yaml", []byte(`name: s
clients: 1
program: {c1: [wait 100ms, lock, unlock]}
faults: [clock timeserver step +2s at 300ms, clock redis step +2s at 500ms]
until: 1s`))
	if err != nil {
		t.Fatal(err)
	}
	const byTimeServer, byRedis = 300 * time.Millisecond, 500 * time.Millisecond
	for _, c := range []struct {
		name     string
		ask      func(impl.Environment) error
		declares bool
		want     []time.Duration
	}{
		{"never-asks-the-time", func(impl.Environment) error { return nil }, false, []time.Duration{byRedis}},
		{"asks-the-time", readsTime, false, []time.Duration{byRedis, byTimeServer}},
		{"declares-the-time-server", readsTime, true, []time.Duration{byTimeServer}},
	} {
		Register(impl.Entry{
			Name: c.name, Backend: scenarios.RedisMachine, Library: true, TimeServer: c.declares,
			New: func(env impl.Environment, _ impl.Settings) (impl.Lock, error) {
				return requestsOfAcquire(func(context.Context) error { return c.ask(env) }), nil
			},
		})
		outcome, err := Finish(t, Setup{Scenario: s, Implementation: c.name, Seed: 1, WorkloadOnly: true})
		if err != nil {
			t.Fatal(err)
		}
		var ends []time.Duration
		for _, clock := range outcome.Timeline.Header.Clocks {
			ends = append(ends, clock.Passes(0, time.Second))
		}
		if !slices.Equal(ends, c.want) {
			t.Errorf("%s: a lease of 1 s can end at %v, want %v", c.name, ends, c.want)
		}
	}
}
