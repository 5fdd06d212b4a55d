package forms

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// newRenewing makes a lock that is held for as long as its holder wants. It says until when the hold is certain, and
// when it is lost.
func newRenewing(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	k := &keeper{lease: c.lease, running: c.running, lacks: lacks}
	try := func(ctx context.Context) (bool, error) {
		start := time.Now()
		won, err := c.try(ctx, c.setString, c.deleteString)
		if won {
			token := c.token
			k.keep(start, func(ctx context.Context) (bool, error) { return c.extendString(ctx, token) })
		}
		return won, err
	}
	return picklock.Mutex{
		Lock:    func(ctx context.Context) error { return poll(ctx, try) },
		TryLock: try,
		Unlock: func(ctx context.Context) error {
			if !lacks(stopOnUnlock) {
				k.stop()
			}
			_, err := c.deleteString(ctx, c.token) // if that fails the lease runs out
			return err
		},
		Until: k.Until, Lost: k.Lost,
	}
}

var extendString = redis.NewScript(`
if redis.call('GET', KEYS[1]) == ARGV[1] then
	return redis.call('PEXPIRE', KEYS[1], ARGV[2])
end
return 0`)

func (c *client) extendString(ctx context.Context, token string) (bool, error) {
	if c.lacks(ownerOnRenewal) {
		return true, c.redis.SetXX(ctx, c.key, token, c.lease).Err()
	}
	if c.lacks(noRevival) {
		if made, err := c.setString(ctx, token); made || err != nil {
			return made, err
		}
	}
	return c.run(ctx, extendString, token, c.lease.Milliseconds())
}

// newAlarm makes a renewed lock that does not say until when a hold is certain: its holder is only told when it is
// lost, and that must be in time.
func newAlarm(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	mutex := newRenewing(m, lacks)
	mutex.Until = nil
	return mutex
}

// newWatchdog makes a lock that is renewed in the background and says nothing of it: its holder takes it for held
// until the unlock.
func newWatchdog(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	stop := func() {}
	try := func(ctx context.Context) (bool, error) {
		won, err := c.try(ctx, c.setString, c.deleteString)
		if won {
			var renewing context.Context
			renewing, stop = context.WithCancel(c.running)
			go c.renew(renewing, c.token)
		}
		return won, err
	}
	return picklock.Mutex{
		Lock:    func(ctx context.Context) error { return poll(ctx, try) },
		TryLock: try,
		Unlock: func(ctx context.Context) error {
			stop()
			_, err := c.deleteString(ctx, c.token)
			return err
		},
	}
}

// renew begins at once: the answer that won the lock may have taken most of the lease.
func (c *client) renew(ctx context.Context, token string) {
	for ctx.Err() == nil {
		if mine, err := c.extendString(ctx, token); err == nil && !mine {
			return
		}
		_ = sleep(ctx, c.lease/3)
	}
}
