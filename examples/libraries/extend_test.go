package libraries

import (
	"cmp"
	"context"
	"errors"
	"testing"
	"time"

	"github.com/bsm/redislock"
	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"

	"github.com/picklock-dev/picklock"
)

// TestRedsyncExtend makes one try for each call, which avoids the late cleanup of a failed attempt.
func TestRedsyncExtend(t *testing.T) {
	picklock.Test(t, picklock.Lock{Lease: time.Second, Extends: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		mutex := redsync.New(goredis.NewPool(m.Redis())).NewMutex(m.Key(), redsync.WithExpiry(m.Lease()))
		return picklock.Mutex{
			Lock: func(ctx context.Context) error {
				err := mutex.TryLockContext(ctx)
				if err != nil {
					time.Sleep(50 * time.Millisecond)
				}
				return err
			},
			Unlock: func(ctx context.Context) error { _, err := mutex.UnlockContext(ctx); return err },
			Extend: func(ctx context.Context) error {
				if extended, err := mutex.ExtendContext(ctx); !extended {
					return cmp.Or(err, redsync.ErrExtendFailed)
				}
				return nil
			},
			Taken: func(err error) bool {
				return errors.Is(err, redsync.ErrFailed) || errors.As(err, new(*redsync.ErrTaken))
			},
			Until: mutex.Until,
		}, nil
	}})
}

func TestRedislockExtend(t *testing.T) {
	picklock.Test(t, picklock.Lock{Lease: time.Second, Extends: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		client := redislock.New(m.Redis())
		often := &redislock.Options{RetryStrategy: redislock.LinearBackoff(50 * time.Millisecond)}
		var held *redislock.Lock
		return picklock.Mutex{
			Lock: func(ctx context.Context) (err error) {
				held, err = client.Obtain(ctx, m.Key(), m.Lease(), often)
				return err
			},
			Unlock: func(ctx context.Context) error { return held.Release(ctx) },
			Extend: func(ctx context.Context) error { return held.Refresh(ctx, m.Lease(), nil) },
			Taken:  func(err error) bool { return errors.Is(err, redislock.ErrNotObtained) },
		}, nil
	}})
}
