package api_test

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func TestBriefRunEndsSoonAfterItsLastFault(t *testing.T) {
	setup := setupFor(t, picklock.Lock{New: newSetNX}, "lock, unlock")
	setup.Oversleep = runner.Oversleep{After: 2, Brief: true}
	for _, c := range []struct {
		fault string
		end   time.Duration // the last hold begins in the two seconds from here
		cut   bool
	}{
		{"pause c1 for 1s at 4s", 5 * time.Second, true},
		{"crash c1 on c1 before GETSET", 0, true}, // never sent
		{"", 9 * time.Second, false},
	} {
		var err error
		setup.Scenario, err = scenarios.Parse("test.yaml", []byte(`{name: test, lock: {lease: 1s}, clients: 2, heal: 9s,
  program: {others: [wait 100ms, lock, work 50ms, unlock, repeat]}, until: 10s, faults: "`+c.fault+`"}`))
		if err != nil {
			t.Fatal(err)
		}
		outcome, err := runner.Finish(t, setup)
		if err != nil {
			t.Fatal(err)
		}
		var last time.Duration
		for _, e := range outcome.Timeline.Events {
			if e.F == history.Acquire && e.Type == history.OK {
				last = e.Time
			}
		}
		if last <= c.end || last > c.end+2*time.Second || outcome.Oversleep.Brief != c.cut {
			t.Errorf("%q: the last hold begins at %v, and a replay needs %q", c.fault, last, outcome.Oversleep)
		}
	}
}
