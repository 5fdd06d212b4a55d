// Package locks has small locks with one habit each. The tests of package locktest run it as a user's module.
package locks

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// Lock is correct if no two holds have the same token.
type Lock struct {
	Client   *redis.Client
	Key      string
	Lease    time.Duration
	NewToken func() string

	token string
}

func (l *Lock) Lock(ctx context.Context) error {
	for l.token = l.NewToken(); ; {
		if won, err := l.Client.SetNX(ctx, l.Key, l.token, l.Lease).Result(); won || err != nil {
			return err
		}
		if err := pause(ctx); err != nil {
			return err
		}
	}
}

func pause(ctx context.Context) error {
	time.Sleep(50 * time.Millisecond)
	return ctx.Err()
}

func (l *Lock) Unlock(ctx context.Context) error {
	const script = `return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0`
	return l.Client.Eval(ctx, script, []string{l.Key}, l.token).Err()
}
