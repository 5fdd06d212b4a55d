// Package api_test drives the whole system through the API of the root package. Which locks pass and fail is pinned in
// internal/tests/programs/corpus.
package api_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// setNX is a correct lock that polls with SET NX PX.
func setNX(m *picklock.Machine, db redis.Cmdable) picklock.Mutex {
	const release = `return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0`
	var token string
	try := func(ctx context.Context) (bool, error) {
		token = rand.Text()
		return db.SetNX(ctx, m.Key(), token, m.Lease()).Result()
	}
	return picklock.Mutex{
		Lock: func(ctx context.Context) error {
			for ; ; m.Clock().Sleep(m.Lease() / 20) {
				if won, err := try(ctx); won || err != nil {
					return err
				}
			}
		},
		TryLock: try,
		Unlock:  func(ctx context.Context) error { return db.Eval(ctx, release, []string{m.Key()}, token).Err() },
	}
}

// setupFor runs a lock in this process with a lease of 1s. c1 has the program, and c2 acquires after 100ms.
func setupFor(t *testing.T, lock picklock.Lock, program string) runner.Setup {
	t.Helper()
	scenario, err := scenarios.Parse("test.yaml", fmt.Appendf(nil, `{name: test, lock: {lease: 1s}, clients: 2,
  program: {c1: [%s], c2: [wait 100ms, lock, write, work 5s, unlock]}, heal: 6s, until: 7s, grace: 9s}`, program))
	if err != nil {
		t.Fatal(err)
	}
	chance.Prepare(t)
	lock.Lease = time.Second
	entry, err := lock.Entry(t.Name())
	if err != nil {
		t.Fatal(err)
	}
	locks := (*runner.Locks)(nil).With(entry)
	return runner.Setup{Scenario: scenario, Implementation: t.Name(), Locks: locks, Seed: 1, Trace: sim.Full}
}

func finish(t *testing.T, setup runner.Setup) *runner.Outcome {
	t.Helper()
	outcome, err := runner.Finish(t, setup)
	if err != nil {
		t.Fatal(err)
	}
	return outcome
}

func newSetNX(m *picklock.Machine) (picklock.Mutex, error) { return setNX(m, m.Redis()), nil }
