package forms

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// newChannel makes a lock whose holder says on a channel that it unlocks. Who waits subscribes first and looks then,
// or the unlock could fall between the two.
func newChannel(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	mutex := c.mutex(c.setString, c.deleteAndPublish)
	mutex.Lock = func(ctx context.Context) error {
		if won, err := c.try(ctx, c.setString, c.deleteAndPublish); won || err != nil {
			return err
		}
		messages := c.redis.Subscribe(ctx, c.key+":free")
		defer messages.Close()
		if _, err := messages.ReceiveTimeout(ctx, 2*time.Second); err != nil { // the confirmation, which can be lost
			return err
		}
		look := !lacks(subscribeFirst)
		for {
			if look {
				if won, err := c.try(ctx, c.setString, c.deleteAndPublish); won || err != nil {
					return err
				}
			}
			woken, err := c.awaitMessage(ctx, messages)
			if err != nil {
				return err
			}
			if woken && lacks(secondLook) {
				_, err := c.try(ctx, func(ctx context.Context, token string) (bool, error) {
					return true, c.redis.Set(ctx, c.key, token, c.lease).Err()
				}, c.deleteAndPublish)
				return err
			}
			look = true
		}
	}
	return mutex
}

// awaitMessage reports whether there was a message.
func (c *client) awaitMessage(ctx context.Context, messages *redis.PubSub) (bool, error) {
	wait := c.lease
	if c.lacks(fallback) {
		wait = 0 // for ever
	}
	_, err := messages.ReceiveTimeout(ctx, wait)
	if ctx.Err() != nil {
		return false, ctx.Err()
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return false, nil
	}
	return err == nil, err
}

var deletePublishing = redis.NewScript(`
if redis.call('GET', KEYS[1]) ~= ARGV[1] then
	return 0
end
redis.call('DEL', KEYS[1])
redis.call('PUBLISH', KEYS[1] .. ':free', '')
return 1`)

func (c *client) deleteAndPublish(ctx context.Context, token string) (bool, error) {
	return c.run(ctx, deletePublishing, token)
}
