// Package locks_test runs the whole suite on each lock that docs/reference/lockers.md recommends, and on its mutants.
package locks_test

import (
	"context"
	"errors"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock"
)

// acquirer is a redislock.Locker or a zklock.Locker.
type acquirer interface {
	Acquire(ctx context.Context, name string) (impl.Hold, error)
	TryAcquire(ctx context.Context, name string) (impl.Hold, error)
}

// mutexOf drives one name of a Locker for one thread, through the public API.
func mutexOf(locks acquirer, name string) picklock.Mutex {
	var (
		holds               []impl.Hold
		outermost, released impl.Hold
	)
	enter := func(ctx context.Context, acquire func(context.Context, string) (impl.Hold, error)) error {
		if len(holds) > 0 {
			ctx = outermost.Context()
		}
		hold, err := acquire(ctx, name)
		if err == nil {
			holds = append(holds, hold)
			outermost = holds[0]
		}
		return err
	}
	return picklock.Mutex{
		Lock: func(ctx context.Context) error { return enter(ctx, locks.Acquire) },
		TryLock: func(ctx context.Context) (bool, error) {
			err := enter(ctx, locks.TryAcquire)
			if errors.Is(err, redislock.ErrTaken) || errors.Is(err, redislock.ErrGracePeriod) {
				return false, nil
			}
			return err == nil, err
		},
		Unlock: func(ctx context.Context) error {
			if last := len(holds) - 1; last >= 0 {
				released, holds = holds[last], holds[:last]
			}
			return released.Release(ctx)
		},
		Until: func() time.Time { return outermost.Deadline() },
		Lost:  func() <-chan struct{} { return outermost.Context().Done() },
		Token: func() int64 { return outermost.Token() },
	}
}
