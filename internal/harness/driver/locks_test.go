package driver_test

import (
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
)

var errTaken = errors.New("somebody else has the lock")

const release = `if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end return 0`

// soundLock is SET NX PX with a token. It refuses instead of waiting.
func soundLock() picklock.Lock {
	return picklock.Lock{Lease: time.Second, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		client, token := m.Redis(), ""
		return picklock.Mutex{
			Lock: func(ctx context.Context) error {
				token = rand.Text()
				won, err := client.SetNX(ctx, m.Key(), token, m.Lease()).Result()
				if err == nil && !won {
					return errTaken
				}
				return err
			},
			Unlock: func(ctx context.Context) error { return client.Eval(ctx, release, []string{m.Key()}, token).Err() },
			Taken:  func(err error) bool { return errors.Is(err, errTaken) },
		}, nil
	}}
}

// runOneSeed has a test run one seed of the scenario contention.
func runOneSeed(t *testing.T) {
	t.Helper()
	for name, value := range map[string]string{"picklock.scenario": "contention", "picklock.seeds": "1"} {
		if err := flag.Set(name, value); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = flag.Set(name, "") })
	}
}
