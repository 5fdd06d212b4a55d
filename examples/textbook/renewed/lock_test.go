package renewed

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

func TestRenewed(t *testing.T) { picklock.Test(t, describe(10*time.Second)) }

func describe(lease time.Duration, options ...func(*redis.Options)) picklock.Lock {
	return picklock.Lock{Lease: lease, Renews: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		return mutexOf(&Lock{Client: m.Redis(options...), Key: m.Key(), Lease: m.Lease()}), nil
	}}
}

func mutexOf(l *Lock) picklock.Mutex {
	var hold *Hold
	return picklock.Mutex{
		Lock: func(ctx context.Context) (err error) {
			hold, err = l.Acquire(ctx)
			return err
		},
		TryLock: func(ctx context.Context) (acquired bool, err error) {
			hold, err = l.TryAcquire(ctx)
			if errors.Is(err, ErrTaken) {
				return false, nil
			}
			return err == nil, err
		},
		Unlock: func(ctx context.Context) error { return hold.Release(ctx) },
		Lost:   func() <-chan struct{} { return hold.Lost() },
		Token:  func() int64 { return hold.Fence },
	}
}
