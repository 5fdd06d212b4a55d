package forms

import (
	"context"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// newList makes a lock whose record is a list: the token of its holder.
func newList(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	return c.mutex(func(ctx context.Context, token string) (bool, error) {
		return c.run(ctx, pushToken, token, c.lease.Milliseconds())
	}, func(ctx context.Context, token string) (bool, error) { return c.run(ctx, dropToken, token) })
}

var (
	pushToken = redis.NewScript(`
if redis.call('EXISTS', KEYS[1]) == 1 then
	return 0
end
redis.call('RPUSH', KEYS[1], ARGV[1])
return redis.call('PEXPIRE', KEYS[1], ARGV[2])`)
	dropToken = redis.NewScript(`return redis.call('LREM', KEYS[1], 1, ARGV[1])`)
)
