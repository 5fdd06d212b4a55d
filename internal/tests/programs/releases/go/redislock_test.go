package releases

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/bsm/redislock"

	"github.com/picklock-dev/picklock"
)

func backoff() redislock.RetryStrategy {
	return redislock.ExponentialBackoff(16*time.Millisecond, 256*time.Millisecond)
}

// adaptRedislock takes the client as any, because releases before 0.8 want that of go-redis 8.
func adaptRedislock(m *picklock.Machine, client any, strategy func() redislock.RetryStrategy) picklock.Mutex {
	locker := redislock.New(client.(redislock.RedisClient))
	var held *redislock.Lock
	return picklock.Mutex{
		Lock: func(ctx context.Context) (err error) {
			held, err = locker.Obtain(ctx, m.Key(), m.Lease(), &redislock.Options{RetryStrategy: strategy()})
			return err
		},
		Unlock: func(ctx context.Context) error { return held.Release(ctx) },
		Taken:  func(err error) bool { return errors.Is(err, redislock.ErrNotObtained) },
	}
}

func TestRedislock(t *testing.T) {
	picklock.Test(t, picklock.Lock{Lease: time.Second, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		return adaptRedislock(m, m.Redis(), backoff), nil
	}})
}

// TestRedislockShared gives the goroutines of a process one retry strategy.
func TestRedislockShared(t *testing.T) {
	picklock.Test(t, picklock.Lock{Lease: time.Second, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		shared := picklock.PerProcess(m, "strategy", backoff)
		return adaptRedislock(m, redis8(m, m.Servers()[0]), func() redislock.RetryStrategy { return shared }), nil
	}})
}
