package api_test

import (
	"context"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// Each call of c1 works once more after its return, and that is still running when the next call begins.
const lateWork = `name: late
clients: 2
lock: {lease: 10s}
program:
  c1: [run 500ms, wait 200ms, run 500ms, wait 2s, run 100ms, wait 1s]
  c2: [wait 8s, run 100ms]
heal: 0s
until: 10s
`

func TestWorkAfterTheReturnGetsAVerdict(t *testing.T) {
	scenario, err := scenarios.Parse("late.yaml", []byte(lateWork))
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]checker.Result{"locked": checker.Holds, "unlocked": checker.Violated} {
		t.Run(name, func(t *testing.T) {
			job := picklock.Job{Lease: 10 * time.Second, Longest: time.Second, New: worksAgain(want == checker.Holds)}
			entry, err := job.Entry(t.Name())
			if err != nil {
				t.Fatal(err)
			}
			outcome := finish(t, runner.Setup{
				Scenario: scenario, Implementation: t.Name(), Locks: (*runner.Locks)(nil).With(entry), Seed: 1, Trace: sim.Full,
			})
			if outcome.Err != nil || checker.Overall(outcome.Verdicts) != want {
				t.Errorf("got %v and %v, want %s", outcome.Err, outcome.Verdicts, want)
			}
		})
	}
}

// worksAgain is a job that repeats its work from a timer, with or without the lock.
func worksAgain(locks bool) func(*picklock.Machine) (func(context.Context) error, error) {
	return func(m *picklock.Machine) (func(context.Context) error, error) {
		db := m.Redis()
		underLock := func(ctx context.Context) error {
			mutex := setNX(m, db)
			if err := mutex.Lock(ctx); err != nil {
				return err
			}
			defer func() { _ = mutex.Unlock(ctx) }()
			return m.Work(ctx)
		}
		again := m.Work
		if locks {
			again = underLock
		}
		return func(ctx context.Context) error {
			defer m.Clock().AfterFunc(100*time.Millisecond, func() { _ = again(ctx) })
			return underLock(ctx)
		}, nil
	}
}
