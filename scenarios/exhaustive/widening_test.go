package exhaustive

import (
	"context"
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios/redisclient"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// retries has c2 try three times while c1 holds the lock.
const retries = `
name: retries
clients: 2
network: 1ms..2ms
program:
  c1: [lock, work 40ms, unlock]
  c2: [wait 5ms, try, unlock, try, unlock, try, unlock]
until: 100ms
`

// timed is a correct lock that remembers how long its attempts took. If gullible says so, it enters although it has
// lost.
type timed struct {
	env      impl.Environment
	key      string
	took     []time.Duration
	gullible func(l *timed, won bool) bool
}

func (l *timed) TryLock(ctx context.Context) (bool, error) {
	began := l.env.Clock.Now()
	reply, err := l.env.Redis.Do(ctx, "SET", l.key, l.env.Machine, "NX", "PX", "1000")
	l.took = append(l.took, l.env.Clock.Since(began))
	return l.gullible(l, reply != nil) || reply != nil, err
}

func (l *timed) TryLockFor(ctx context.Context, _ time.Duration) (bool, error) { return l.TryLock(ctx) }

func (l *timed) Lock(ctx context.Context) error {
	for ; ; l.env.Clock.Sleep(50 * time.Millisecond) {
		if won, err := l.TryLock(ctx); won || err != nil {
			return err
		}
	}
}

func (l *timed) Unlock(ctx context.Context) error {
	_, err := l.env.Redis.Do(ctx, "DEL", l.key)
	return err
}

func supplied(t *testing.T, scenario string, gullible func(*timed, bool) bool) Search {
	t.Helper()
	entry := impl.Entry{
		Name: "user/timed", Backend: "redis", Library: true, Lease: time.Second,
		New: func(env impl.Environment, s impl.Settings) (impl.Lock, error) {
			client := redis.NewClient(redisclient.Options(env.Context, env.Dial, env.Servers[0]))
			context.AfterFunc(env.Context, func() { client.Close() })
			env.Redis = redislock.FromGoRedis(client)
			_, err := env.Redis.Do(env.Context, "PING")
			return &timed{env: env, key: s.Name, gullible: gullible}, err
		},
	}
	return Search{Scenario: world(t, scenario), Implementation: entry.Name, Locks: (*runner.Locks)(nil).With(entry)}
}

// The counter outlives each call, and no message shows it.
func TestPrivateCounter(t *testing.T) {
	long.ForChange(t)
	afterSlowAttempts := func(n int) Search {
		return supplied(t, retries, func(l *timed, _ bool) bool {
			slow := 0
			for _, took := range l.took {
				if took == 4*time.Millisecond {
					slow++
				}
			}
			return slow == n
		})
	}
	broken := afterSlowAttempts(3)
	if r := run(t, broken); r.Found == nil || r.Missed || r.Deviations != 5 {
		t.Errorf("three slow round trips are six deviations, but the result is %+v", r)
	}
	broken.Bound = new(2)
	if r := run(t, broken); r.Complete() || r.Found != nil || r.Deviations != 2 || r.NextRuns == 0 {
		t.Errorf("with a bound: %+v", r)
	}
	if r := run(t, afterSlowAttempts(-1)); !r.Complete() || r.Walked == 0 {
		t.Errorf("the correct twin: %+v", r)
	}
}

func TestMergingLosesNoObservation(t *testing.T) {
	long.ForChange(t)
	const race = `{name: race, clients: 2, network: 1ms..2ms, until: 100ms,
  program: {c1: [try, work 1ms, unlock], c2: [try, unlock, try, unlock]}}`
	observe := func(unmerged bool) (seen map[string]bool, runs int) {
		seen = map[string]bool{}
		x := supplied(t, race, func(l *timed, won bool) bool {
			seen[fmt.Sprint(l.env.Machine, l.took, won, l.env.Clock.Now().UnixNano())] = true
			return false
		})
		x.unmerged, x.Bound = unmerged, new(4)
		r := run(t, x)
		if r.Deviations != 4 {
			t.Fatalf("%+v", r)
		}
		return seen, r.Runs
	}
	all, allRuns := observe(true)
	if seen, runs := observe(false); !maps.Equal(seen, all) || runs >= allRuns {
		t.Errorf("%d observations in %d runs, and without merging %d in %d", len(seen), runs, len(all), allRuns)
	}
}

func TestStateBetweenRunsIsNoPass(t *testing.T) {
	attempts := 0
	r := run(t, supplied(t, retries, func(l *timed, _ bool) bool {
		attempts++
		l.env.Clock.Sleep(time.Duration(attempts%3) * time.Millisecond)
		return false
	}))
	if r.Doubt == "" || r.Deviations != -1 {
		t.Errorf("%+v", r)
	}
}

func TestStoppedSearchKeepsItsBound(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	x := supplied(t, retries, func(*timed, bool) bool { return false })
	x.Progress = func(p Progress) {
		if p.Deviations == 2 {
			stop()
		}
	}
	if r, err := x.Run(ctx); err != nil || r.Doubt != stopped || r.Deviations != 1 {
		t.Errorf("%+v, %v", r, err)
	}
}

func TestIdleFaultIsNamed(t *testing.T) {
	for command, want := range map[string]int{"SET": 0, "GETSET": 1} {
		x := supplied(t, retries+"faults: crash c2 on c2 after "+command, func(*timed, bool) bool { return false })
		x.Bound = new(0)
		if r := run(t, x); len(r.Idle) != want {
			t.Errorf("%s: the idle faults are %v", command, r.Idle)
		}
	}
}
