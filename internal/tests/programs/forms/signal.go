package forms

import (
	"context"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// newSignal makes a lock whose holder leaves a signal in a list when it unlocks: the server gives it to the one who
// has waited longest. Nobody leaves a signal for a holder that died, so who waits also looks by himself.
func newSignal(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	mutex := c.mutex(c.setString, c.deleteAndSignal)
	mutex.Lock = func(ctx context.Context) error {
		for {
			if won, err := c.try(ctx, c.setString, c.deleteAndSignal); won || err != nil {
				return err
			}
			woken, err := c.awaitSignal(ctx)
			if err != nil {
				return err
			}
			if woken && lacks(secondLook) {
				_, err := c.try(ctx, func(ctx context.Context, token string) (bool, error) {
					return true, c.redis.Set(ctx, c.key, token, c.lease).Err()
				}, c.deleteAndSignal)
				return err
			}
		}
	}
	return mutex
}

// awaitSignal reports whether there was a signal.
func (c *client) awaitSignal(ctx context.Context) (bool, error) {
	wait := c.lease
	if c.lacks(fallback) {
		wait = 0 // for ever
	}
	err := c.redis.BLPop(ctx, wait, c.key+":signal").Err()
	if ctx.Err() != nil {
		return false, ctx.Err()
	}
	return err == nil, ignoreNil(err)
}

// deleteSignalling leaves one signal at most, and not for ever.
var deleteSignalling = redis.NewScript(`
if redis.call('GET', KEYS[1]) ~= ARGV[1] then
	return 0
end
redis.call('DEL', KEYS[1], KEYS[2])
redis.call('RPUSH', KEYS[2], 'free')
redis.call('PEXPIRE', KEYS[2], ARGV[2])
return 1`)

func (c *client) deleteAndSignal(ctx context.Context, token string) (bool, error) {
	keys := []string{c.key, c.key + ":signal"}
	n, err := deleteSignalling.Run(ctx, c.redis, keys, token, c.lease.Milliseconds()).Int()
	return n > 0, err
}
