package backend

import (
	"context"

	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// These bound the cleanups that pile up when calls keep failing during an outage.
const (
	// A cleanup that begins while maxCleanups are in progress is tried only once.
	maxCleanups = 1000
	// A call that has got only errors has no cleanup while maxDoubtfulCleanups of that kind are in progress. Waiters
	// that are known to have a place do not count, since thousands can give up at once.
	maxDoubtfulCleanups = 2 * maxCleanups
)

// withdraw removes the place or the key of a failed call, in the background, until those have expired anyway.
func (c *claim) withdraw() {
	lateGrant := c.ended.Swap(true) // only undoLateGrant withdraws an ended claim, and that one certainly had the key
	c.leftovers.addFailed(c)
	doubtful := !lateGrant && c.inDoubt.Load() && !c.refused
	if doubtful {
		inProgress := c.doubtfulCleanups.Add(1)
		if inProgress > maxDoubtfulCleanups {
			c.endCleanup(doubtful, errBacklog)
			return
		}
	}
	began, crowded := c.runtime.Clock.Now(), c.cleanups.Add(1) > maxCleanups
	c.runtime.Retry(func(ctx context.Context) bool {
		slot, err := c.admitCleanup(ctx)
		defer slot.release()
		if err == nil {
			_, err = c.release(ctx)
		}
		done := err == nil || crowded || goredis.Permanent(err) || c.runtime.Clock.Since(began) > c.Lease
		if done {
			c.cleanups.Add(-1)
			c.endCleanup(doubtful, err)
		}
		return done
	})
}

// endCleanup keeps the claim among the leftovers for as long as a key can last that the cleanup has failed to remove.
func (c *claim) endCleanup(doubtful bool, err error) {
	if doubtful {
		c.doubtfulCleanups.Add(-1)
	}
	if err != nil && !goredis.Permanent(err) { // the caller has got a permanent error itself
		c.runtime.CleanupFailed(c.name, err)
		c.leftovers.remember(c)
	}
	c.leftovers.unpin(c)
	c.wakeups.remove(c.id)
}
