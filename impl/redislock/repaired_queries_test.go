package redislock_test

import (
	"context"
	"crypto/rand"
	"errors"
	"testing"
	"time"

	"github.com/alicebob/miniredis/v2"
	"github.com/jonboulle/clockwork"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock"
)

// queriedLock is a lock that holder has acquired. Its rival has the same owner, as on a cloned machine.
type queriedLock struct {
	impl.Redis
	server        *miniredis.Miniredis
	clock         *clockwork.FakeClock
	replyDelay    time.Duration
	holder, rival *redislock.Repaired
}

func (q *queriedLock) Do(ctx context.Context, args ...any) (any, error) {
	defer q.clock.Advance(q.replyDelay)
	return q.Redis.Do(ctx, args...)
}

func newQueriedLock(t *testing.T) *queriedLock {
	q := &queriedLock{server: miniredis.RunT(t), clock: clockwork.NewFakeClock()}
	q.server.SetTime(q.clock.Now())
	client := redis.NewClient(&redis.Options{Addr: q.server.Addr()})
	t.Cleanup(func() { _ = client.Close() })
	q.Redis = redislock.FromGoRedis(client)
	handle := func() *redislock.Repaired {
		lock, err := redislock.NewRepaired(
			impl.Environment{Clock: q.clock, Redis: q, Random: rand.Reader, Go: func(f func()) { go f() }},
			impl.Settings{Name: "job", Owner: impl.Owner{Machine: "clone"}, Lease: time.Second})
		if err != nil {
			t.Fatal(err)
		}
		return lock
	}
	q.holder, q.rival = handle(), handle()
	if err := q.holder.Lock(t.Context()); err != nil {
		t.Fatal(err)
	}
	return q
}

func TestRepairedQueries(t *testing.T) {
	ctx := t.Context()
	for _, test := range []struct {
		name                    string
		change                  func(q *queriedLock) error
		locked, held, rivalHeld bool
		unlock                  error
	}{
		{name: "inner release", locked: true, held: true, change: func(q *queriedLock) error {
			return errors.Join(q.holder.Lock(ctx), q.holder.Unlock(ctx))
		}},
		{name: "released", unlock: impl.ErrNotOwner, change: func(q *queriedLock) error {
			return q.holder.Unlock(ctx)
		}},
		{name: "expired on the server", unlock: impl.ErrLost, change: func(q *queriedLock) error {
			q.server.SetTime(q.clock.Now().Add(1500 * time.Millisecond))
			return nil
		}},
		{name: "reply after the deadline", locked: true, unlock: impl.ErrLost, change: func(q *queriedLock) error {
			q.replyDelay = time.Second
			return nil
		}},
		{name: "taken over", locked: true, rivalHeld: true, unlock: impl.ErrLost, change: func(q *queriedLock) error {
			q.server.FlushAll()
			return q.rival.Lock(ctx)
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			q := newQueriedLock(t)
			if err := test.change(q); err != nil {
				t.Fatal(err)
			}
			check := func(name string, query func(context.Context) (bool, error), want bool) {
				if got, err := query(ctx); got != want || err != nil {
					t.Errorf("%s = %v, %v; want %v", name, got, err, want)
				}
			}
			check("holder.Held", q.holder.Held, test.held)
			check("rival.Held", q.rival.Held, test.rivalHeld)
			check("holder.IsLocked", q.holder.IsLocked, test.locked)
			check("rival.IsLocked", q.rival.IsLocked, test.locked)
			if err := q.holder.Unlock(ctx); !errors.Is(err, test.unlock) {
				t.Errorf("Unlock = %v, want %v", err, test.unlock)
			}
		})
	}
}

func TestFailedQueryKeepsTheHold(t *testing.T) {
	q := newQueriedLock(t)
	q.server.SetError("ERR unavailable")
	for _, query := range []func(context.Context) (bool, error){q.holder.Held, q.holder.IsLocked} {
		if answer, err := query(t.Context()); answer || err == nil {
			t.Errorf("the query returns %v, %v; want an error", answer, err)
		}
	}
	q.server.SetError("")
	if held, err := q.holder.Held(t.Context()); !held || err != nil {
		t.Errorf("Held = %v, %v after the outage", held, err)
	}
}
