package forms

import (
	"context"
	"errors"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// newTransaction makes a lock for servers that run no scripts: it watches the record from reading it to changing it.
func newTransaction(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	return c.mutex(func(ctx context.Context, token string) (bool, error) {
		return c.change(ctx, "", !lacks(watchOnAcquire), func(p redis.Pipeliner) { p.Set(ctx, c.key, token, c.lease) })
	}, func(ctx context.Context, token string) (bool, error) {
		return c.change(ctx, token, !lacks(watchOnRelease), func(p redis.Pipeliner) { p.Del(ctx, c.key) })
	})
}

// change changes the record if it is as expected, and stays so until then.
func (c *client) change(ctx context.Context, expected string, watch bool, f func(redis.Pipeliner)) (bool, error) {
	changed := false
	attempt := func(tx *redis.Tx) error {
		if watch {
			if err := tx.Watch(ctx, c.key).Err(); err != nil {
				return err
			}
		}
		found, err := tx.Get(ctx, c.key).Result()
		if ignoreNil(err) != nil || found != expected {
			return ignoreNil(err)
		}
		_, err = tx.TxPipelined(ctx, func(p redis.Pipeliner) error {
			f(p)
			return nil
		})
		changed = err == nil
		return err
	}
	err := c.redis.Watch(ctx, attempt)
	if errors.Is(err, redis.TxFailedErr) {
		err = nil // somebody else was quicker
	}
	return changed, err
}

// ignoreNil takes a key that is not there for no error.
func ignoreNil(err error) error {
	if errors.Is(err, redis.Nil) {
		return nil
	}
	return err
}
