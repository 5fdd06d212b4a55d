package runner

import (
	"context"
	"errors"
	"math/rand"
	"testing"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/redisclient"
	"github.com/picklock-dev/picklock/sim"
)

// drawing is a lock of a library that draws its pauses by the randomness of the process.
type drawing struct {
	redis *goredis.Client
	key   string
}

func (l *drawing) Lock(ctx context.Context) error {
	for {
		if won, err := l.redis.SetNX(ctx, l.key, "held", time.Second).Result(); won || err != nil {
			return err
		}
		time.Sleep(time.Duration(rand.Intn(1000)) * time.Microsecond)
	}
}

func (l *drawing) TryLock(context.Context) (bool, error) { return false, errors.ErrUnsupported }

func (l *drawing) TryLockFor(context.Context, time.Duration) (bool, error) {
	return false, errors.ErrUnsupported
}

func (l *drawing) Unlock(ctx context.Context) error { return l.redis.Del(ctx, l.key).Err() }

// registerLibrary adds a lock that uses go-redis as a library does. With timeouts its client keeps to those of
// contexts.
func registerLibrary(t *testing.T, name string, timeouts bool, lock func(drawing) impl.Lock) {
	t.Helper()
	chance.Prepare(t)
	Register(impl.Entry{
		Name: name, Backend: "redis", Library: true,
		New: func(env impl.Environment, settings impl.Settings) (impl.Lock, error) {
			options := redisclient.Options(env.Context, env.Dial, env.Servers[0])
			options.ContextTimeoutEnabled = timeouts
			client := goredis.NewClient(options)
			context.AfterFunc(env.Context, func() { _ = client.Close() })
			return lock(drawing{redis: client, key: settings.Name}), nil
		},
	})
}

// TestRunAheadIsTheSameRun checks that such a lock draws the same once the run ahead is over that looks for a winning
// request.
func TestRunAheadIsTheSameRun(t *testing.T) {
	registerLibrary(t, "drawing", false, func(l drawing) impl.Lock { return &l })
	s, err := scenarios.Parse("ahead.yaml", []byte(`
name: ahead
about: The answer is late that a client has won.
clients: 2
lock: {lease: 1s}
program:
  c1, c2: [lock, write, unlock, repeat 3]
faults: |
  delay reply to winning request of acquire #2 of c1 by 300ms
until: 10s
`))
	if err != nil {
		t.Fatal(err)
	}
	run := func(setup Setup) *Outcome {
		outcome, err := Run(t, setup)
		if err != nil || outcome.Err != nil {
			t.Fatal(err, outcome)
		}
		return outcome
	}
	setup := Setup{Scenario: s, Implementation: "drawing", Seed: 1, Trace: sim.HashOnly}
	ahead := run(setup)
	setup.Plan, setup.FixedPlan = ahead.Plan, true
	if again := run(setup); again.Hash != ahead.Hash {
		t.Errorf("a run whose winning request is known has hash %x, and %x when it was looked for", again.Hash, ahead.Hash)
	}
}
