package forms

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// newWrapped makes a lock as applications do that have a layer of their own over one. Most can go wrong there when a
// call fails or ends early.
func newWrapped(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	c.redis = m.Redis(func(o *redis.Options) {
		o.ContextTimeoutEnabled, o.ReadTimeout = true, 100*time.Millisecond
		if lacks(sentOnce) {
			o.MaxRetries = 3
		}
	})
	mutex := c.mutex(c.setString, c.deleteString)
	lock, try, acquire := mutex.Lock, mutex.TryLock, context.Background()
	mutex.Lock = func(ctx context.Context) error {
		acquire, c.called = ctx, time.Now()
		if lacks(fullWait) {
			limited, cancel := context.WithTimeout(ctx, c.lease)
			defer cancel()
			ctx = limited
		}
		return lock(ctx)
	}
	mutex.TryLock = func(ctx context.Context) (bool, error) {
		acquire, c.called = ctx, time.Now()
		if lacks(timeForTry) {
			limited, cancel := context.WithTimeout(ctx, 0)
			defer cancel()
			won, err := try(limited)
			if limited.Err() != nil {
				err = ctx.Err()
			}
			return won, err
		}
		return try(ctx)
	}
	mutex.Unlock = func(ctx context.Context) error {
		switch token := c.token; {
		case lacks(contextOfRelease):
			_, err := c.deleteString(acquire, token)
			return err
		case lacks(expiredIsReleased):
			return poll(ctx, func(ctx context.Context) (bool, error) { return c.deleteString(ctx, token) })
		}
		return c.release(ctx, c.deleteString)
	}
	return mutex
}

// newBrief makes a lock for leases of less than a second. Its record gets the lease in a second request as well, as in
// locks that began with whole seconds.
func newBrief(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	return c.mutex(func(ctx context.Context, token string) (bool, error) {
		if lacks(someLease) {
			return c.redis.SetNX(ctx, c.key, token, c.lease.Truncate(time.Second)).Result()
		}
		won, err := c.setString(ctx, token)
		if won && lacks(wholeLease) {
			err = c.redis.Expire(ctx, c.key, c.lease.Truncate(time.Second)).Err()
		}
		return won, err
	}, c.deleteString)
}
