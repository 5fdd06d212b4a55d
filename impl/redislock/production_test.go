package redislock_test

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl/redislock"
)

// docs/guides/production.md and docs/reference/lockers.md show these functions.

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

func lead(ctx context.Context, locks *redislock.Locker, work func(context.Context, int64) error) error {
	for {
		elected := false
		err := locks.Do(ctx, "leader", func(ctx context.Context, token int64) error {
			elected = true
			return work(ctx, token)
		})
		if ctx.Err() != nil || errors.Is(err, redislock.ErrClosed) {
			return nil
		}
		if !elected {
			return err // Do has not retried, so the error will last
		}
		slog.Warn("no longer the leader", "error", err)
		select {
		case <-time.After(time.Second): // work that fails at once must not spin
		case <-ctx.Done():
		}
	}
}

func serve(ctx context.Context, options *redis.Options, work func(context.Context, int64) error) error {
	client := redis.NewClient(options)
	defer client.Close() // 3. Nothing needs the client any more.
	locks, err := redislock.New(client)
	if err != nil {
		return err
	}
	defer locks.Close()           // 2. Releases that are being retried get up to 2 s.
	return lead(ctx, locks, work) // 1. ctx ends, the work returns, and Do releases the lock.
}

func runUnlessTaken(ctx context.Context, locks *redislock.Locker, work func(context.Context, int64) error) (err error) {
	hold, err := locks.TryAcquire(ctx, "report")
	for errors.Is(err, redislock.ErrGracePeriod) {
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
		}
		hold, err = locks.TryAcquire(ctx, "report")
	}
	if errors.Is(err, redislock.ErrTaken) {
		return nil // another instance runs the job, or is about to
	}
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, hold.Release(ctx)) }()
	return work(hold.Context(), hold.Token())
}

func TestProductionExample(t *testing.T) {
	redislock.OnEachServer(t, func(t *testing.T, client *redis.Client) {
		// The examples have the default options, with which they would wait for a new server. Without INFO they
		// accept this header of a record that has always been complete. miniredis has no ACL.
		_ = client.Do(t.Context(), "ACL", "SETUSER", "default", "-info").Err()
		client.ZAdd(t.Context(), "picklock:unreleased-holds", redis.Z{Member: "- - 0 -"})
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
