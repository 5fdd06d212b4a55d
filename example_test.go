package picklock_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Search the built-in GETSET lock for its expiry race, without go test.
func Example() {
	scenario, err := scenarios.Load("dead-record")
	if err != nil {
		log.Fatal(err)
	}
	for seed := range scenarios.SeedsUpTo(100).All() {
		outcome, err := runner.Finish(new(testing.T), runner.Setup{
			Scenario: scenario, Implementation: "redis/getset", Seed: seed,
		})
		if err != nil {
			log.Fatal(err)
		}
		if found, ok := outcome.Find(runner.Wanted{Mechanism: "R1"}); ok {
			fmt.Println(found.Property, "violated by", found.Finding.Mechanism.Name)
			break
		}
	}
	// Output: mutual-exclusion violated by loser-enters
}

// t stands for the parameter of the test function that each example below is the body of.
var t *testing.T

// Paste this into a test function.
func ExampleTest() {
	taken := errors.New("the lock is taken")
	picklock.Test(t, picklock.Lock{Lease: time.Second, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		client, token := m.Redis(), ""
		return picklock.Mutex{
			Lock: func(ctx context.Context) error {
				token = rand.Text()
				if won, err := client.SetNX(ctx, m.Key(), token, m.Lease()).Result(); won || err != nil {
					return err
				}
				return taken
			},
			Unlock: func(ctx context.Context) error {
				const release = `return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0`
				return client.Eval(ctx, release, []string{m.Key()}, token).Err()
			},
			Taken: func(err error) bool { return errors.Is(err, taken) },
		}, nil
	}})
}

// A built-in lock is tested like any other. Paste this into a test function.
func ExampleOf() {
	entry, err := runner.Lookup("redis/setnx-px")
	if err != nil {
		t.Fatal(err)
	}
	picklock.Test(t, picklock.Lock{Lease: time.Second, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		lock, err := entry.New(m.Environment(), impl.Settings{Name: m.Key(), Lease: m.Lease(), Owner: m.Owner()})
		if err != nil {
			return picklock.Mutex{}, err
		}
		mutex := picklock.Of(lock)
		mutex.Token = nil // its fencing tokens do not survive a failover
		return mutex, nil
	}})
}

func TestExamples(test *testing.T) {
	t = test
	t.Setenv("PICKLOCK_SCENARIO", "contention")
	t.Setenv("PICKLOCK_SEEDS", "1")
	ExampleTest()
	ExampleOf()
}
