package forms

import (
	"context"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// newFlag makes a lock whose record says no more than that it is held. Whose it is stands beside it.
func newFlag(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	run := func(ctx context.Context, script *redis.Script, args ...any) (bool, error) {
		n, err := script.Run(ctx, c.redis, []string{c.key, "owner of " + c.key}, args...).Int()
		return n > 0, err
	}
	return c.mutex(func(ctx context.Context, token string) (bool, error) {
		return run(ctx, raiseFlag, token, c.lease.Milliseconds())
	}, func(ctx context.Context, token string) (bool, error) { return run(ctx, lowerFlag, token) })
}

var (
	raiseFlag = redis.NewScript(`
if not redis.call('SET', KEYS[1], 'locked', 'NX', 'PX', ARGV[2]) then
	return 0
end
redis.call('SET', KEYS[2], ARGV[1], 'PX', ARGV[2])
return 1`)
	lowerFlag = redis.NewScript(`
if redis.call('GET', KEYS[2]) ~= ARGV[1] then
	return 0
end
return redis.call('DEL', KEYS[1], KEYS[2])`)
)
