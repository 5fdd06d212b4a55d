package redislock_test

import (
	"context"
	"crypto/rand"
	"errors"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock"
)

// docs/guides/production.md shows newLock and withLock.

func newLock(client *redis.Client, name string) (*redislock.SetNX, error) {
	return redislock.NewSetNX(impl.Environment{
		Clock:  clockwork.NewRealClock(),
		Redis:  redislock.FromGoRedis(client),
		Random: rand.Reader,
		Go:     func(f func()) { go f() },
	}, impl.Settings{Name: name, Lease: 3 * time.Second, Knobs: map[string]string{"renew": "on"}})
}

func withLock(ctx context.Context, lock *redislock.SetNX, work func(ctx context.Context, token int64) error) error {
	if err := lock.Lock(ctx); err != nil {
		return err
	}
	held, stop := context.WithCancel(ctx)
	defer stop()
	lost := lock.Lost()
	go func() {
		select {
		case <-lost:
			stop()
		case <-held.Done():
		}
	}()
	err := work(held, lock.Token())
	return errors.Join(err, lock.Unlock(context.WithoutCancel(ctx)))
}

func TestProductionExample(t *testing.T) {
	redislock.OnEachServer(t, func(t *testing.T, client *redis.Client) {
		mine, err := newLock(client, "job")
		rival, other := newLock(client, "job")
		if err := errors.Join(err, other); err != nil {
			t.Fatal(err)
		}
		var first int64
		if err := withLock(t.Context(), mine, func(ctx context.Context, token int64) error {
			first = token
			won, err := rival.TryLock(ctx)
			if won {
				t.Error("a rival acquired the held lock")
			}
			return err
		}); err != nil {
			t.Fatal(err)
		}
		err = withLock(t.Context(), rival, func(ctx context.Context, token int64) error {
			if token <= first {
				t.Errorf("token %d follows %d", token, first)
			}
			err := client.Del(ctx, "job").Err()
			<-ctx.Done() // the next renewal notices
			return err
		})
		if !errors.Is(err, impl.ErrLost) {
			t.Errorf("a hold whose key was deleted ends with %v", err)
		}
	})
}
