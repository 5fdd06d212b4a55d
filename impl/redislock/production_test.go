package redislock_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl/redislock"
)

// docs/guides/production.md shows these functions.

func run(ctx context.Context, client redis.UniversalClient, work func(context.Context, int64) error) error {
	locks, err := redislock.New(client) // one for the whole program
	if err != nil {
		return err
	}
	defer locks.Close()
	return locks.Do(ctx, "orders", work) // work gets the hold's context and its fencing token
}

func runSoon(ctx context.Context, locks *redislock.Locker, work func(context.Context, int64) error) (err error) {
	waiting, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	hold, err := locks.Acquire(waiting, "orders")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, hold.Release(ctx)) }()
	return work(hold.Context(), hold.Token())
}

func TestProductionExample(t *testing.T) {
	redislock.OnEachServer(t, func(t *testing.T, client *redis.Client) {
		locks, err := redislock.New(client)
		if err != nil {
			t.Fatal(err)
		}
		defer locks.Close()
		var first int64
		if err := run(t.Context(), client, func(ctx context.Context, token int64) error {
			first = token
			_, err := locks.TryAcquire(ctx, "orders")
			return err
		}); !errors.Is(err, redislock.ErrTaken) {
			t.Fatalf("a rival of the holder gets %v", err)
		}
		if err := runSoon(t.Context(), locks, func(ctx context.Context, token int64) error {
			if token <= first {
				t.Errorf("token %d follows %d", token, first)
			}
			return client.Del(ctx, "picklock:{orders}").Err()
		}); !errors.Is(err, redislock.ErrLost) {
			t.Errorf("a hold whose key was deleted ends with %v", err)
		}
	})
}
