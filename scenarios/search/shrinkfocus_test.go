package search_test

import (
	"context"
	"reflect"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
	"github.com/picklock-dev/picklock/sim"
)

// careless sets its TTL in a second request, and deletes the key whoever has set it.
func careless(m *picklock.Machine) (picklock.Mutex, error) {
	client := m.Redis()
	return picklock.Mutex{
		Lock: func(ctx context.Context) error {
			for {
				won := false
				taken, err := client.Exists(ctx, m.Key()).Result()
				if err == nil && taken == 0 {
					won, err = client.SetNX(ctx, m.Key(), "locked", 0).Result()
				}
				if won {
					return client.PExpire(ctx, m.Key(), m.Lease()).Err()
				} else if err != nil {
					return err
				} else if err := impl.Sleep(ctx, m.Clock(), 50*time.Millisecond); err != nil {
					return err
				}
			}
		},
		Unlock: func(ctx context.Context) error { return client.Del(ctx, m.Key()).Err() },
	}, nil
}

// busy is a fully traced run of careless with four clients and some faults.
func busy(t *testing.T, faults string) runner.Setup {
	t.Helper()
	entry, err := picklock.Lock{Lease: time.Second, New: careless}.Entry("careless")
	if err != nil {
		t.Fatal(err)
	}
	s, err := scenarios.Parse("busy.yaml", []byte(`name: busy
lock: {lease: 1s}
clients: 4
program:
  others: [wait 20ms..200ms, lock for 8s, work 20ms..120ms, unlock, repeat]
heal: 6s
until: 8s
faults: |
  slow c4-redis by 3ms for 300ms at 100ms
  `+faults+"\n"))
	if err != nil {
		t.Fatal(err)
	}
	var locks *runner.Locks
	return runner.Setup{Scenario: s, Implementation: entry.Name, Locks: locks.With(entry), Seed: 1, Trace: sim.Full}
}

// firstFailure raises the seed until the run fails.
func firstFailure(t *testing.T, setup *runner.Setup) (*runner.Outcome, runner.Choice) {
	t.Helper()
	for ; setup.Seed <= 20; setup.Seed++ {
		outcome, err := runner.Finish(t, *setup)
		if err != nil {
			t.Fatal(err)
		}
		if choice, fails := outcome.Defect(nil); fails {
			return outcome, choice
		}
	}
	t.Fatal("nothing is violated")
	return nil, runner.Choice{}
}

// Each fault is late in a busy run, so its trigger counts calls or requests that shrinking drops.
func TestShrinkingNeedsFewRuns(t *testing.T) {
	long.ForChange(t)
	long.SkipUnderRace(t)
	for _, test := range []struct {
		fault      string
		operations int
	}{
		{"delay release #5 of c2 by 1100ms", 6},
		{"delay request of c2>redis by 1100ms on c2 before DEL #5", 6},
		{"delay request of holder>redis by 1100ms on holder before DEL #20", 6},
		{"crash c3 on c3 before PEXPIRE #6", 2},
	} {
		t.Run(test.fault, func(t *testing.T) {
			setup := busy(t, test.fault)
			outcome, choice := firstFailure(t, &setup)
			setup.Plan, setup.FixedPlan = outcome.Plan, true
			var hashes [2]uint64
			for i := range hashes {
				shrunk, err := (&search.Shrink{Setup: setup, Wanted: choice.Wanted(), Runs: 16}).Run(t)
				if err != nil {
					t.Fatal(err)
				}
				if after := shrunk.After; shrunk.Before.Operations < 30 || after.Operations > test.operations ||
					after.Faults != 1 || shrunk.Choice.Defect.Name != choice.Defect.Name {
					t.Fatalf("%s with %v became %s with %v", choice.Defect.Name, shrunk.Before, shrunk.Choice.Defect.Name, after)
				}
				hashes[i] = shrunk.Outcome.Hash
			}
			if hashes[0] != hashes[1] {
				t.Error("shrinking twice gives two runs")
			}
		})
	}
}

func TestExpectingFailedRecoveryChangesNoResult(t *testing.T) {
	long.ForChange(t)
	for fault, unrecovered := range map[string]bool{"": false, "crash c3 on c3 before PEXPIRE #6": true} {
		var outcomes [2]*runner.Outcome
		for i := range outcomes {
			setup := busy(t, fault)
			setup.Scenario.Grace, setup.Unrecovered = 10*time.Second, i == 1
			var err error
			if outcomes[i], err = runner.Finish(t, setup); err != nil {
				t.Fatal(err)
			}
		}
		a, b := outcomes[0], outcomes[1]
		if a.Unrecovered != unrecovered || b.Unrecovered != unrecovered || a.Hash != b.Hash ||
			len(a.Timeline.Events) != len(b.Timeline.Events) || !reflect.DeepEqual(a.Verdicts, b.Verdicts) {
			t.Errorf("with %q: unrecovered %t and %t, %d and %d events", fault, a.Unrecovered, b.Unrecovered,
				len(a.Timeline.Events), len(b.Timeline.Events))
		}
	}
}
