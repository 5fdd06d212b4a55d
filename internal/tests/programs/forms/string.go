package forms

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// newString makes a lock whose record is the token of its holder. The server deletes it after the lease.
func newString(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	return c.mutex(c.setString, c.deleteString)
}

// newPrefix makes the same lock under another key than its name.
func newPrefix(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	c.key = "lock:" + c.key
	return c.mutex(c.setString, c.deleteString)
}

// newPatient makes a lock whose client waits long for an answer, whatever the context of the call says.
func newPatient(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	c.redis = m.Redis(func(o *redis.Options) { o.ReadTimeout = 10 * time.Second })
	return c.mutex(c.setString, c.deleteString)
}

func (c *client) setString(ctx context.Context, token string) (bool, error) {
	switch {
	case c.lacks(aLease):
		return c.redis.SetNX(ctx, c.key, token, 0).Result()
	case c.lacks(leaseAtOnce):
		won, err := c.redis.SetNX(ctx, c.key, token, 0).Result()
		if won {
			err = c.redis.PExpire(ctx, c.key, c.lease).Err()
		}
		return won, err
	}
	return c.redis.SetNX(ctx, c.key, token, c.lease).Result()
}

var deleteString = redis.NewScript(`
if redis.call('GET', KEYS[1]) == ARGV[1] then
	return redis.call('DEL', KEYS[1])
end
return 0`)

func (c *client) deleteString(ctx context.Context, token string) (bool, error) {
	if c.lacks(ownerOnRelease) {
		n, err := c.redis.Del(ctx, c.key).Result()
		return n > 0, err
	}
	return c.run(ctx, deleteString, token)
}
