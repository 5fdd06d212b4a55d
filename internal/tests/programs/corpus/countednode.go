package corpus

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock"
)

// countedNode is the ZooKeeper queue of package forms, with a re-entry that sends no request.
var countedNode = &design{
	name: "counted-node",
	bugs: []string{"dates-reentry"}, // a re-entry promises a new lease
	lock: func(bug string) picklock.Lock {
		lock := form("zk-queue").lock("")
		queue := lock.New
		lock.Reentrant, lock.New = true, func(m *picklock.Machine) (picklock.Mutex, error) {
			inner, err := queue(m)
			c := &counted{inner: inner, bug: bug, lease: m.Lease()}
			return picklock.Mutex{Lock: c.lock, Unlock: c.unlock, Until: c.until}, err
		}
		return lock
	},
}

type counted struct {
	inner     picklock.Mutex
	bug       string
	lease     time.Duration
	holds     int
	reentered time.Time
}

func (c *counted) lock(ctx context.Context) error {
	if c.holds > 0 {
		c.reentered = time.Now()
	} else if err := c.inner.Lock(ctx); err != nil {
		return err
	}
	c.holds++
	return nil
}

func (c *counted) until() time.Time {
	if c.holds > 1 && c.bug == "dates-reentry" {
		return safeUntil(c.reentered, c.lease)
	}
	return c.inner.Until()
}

func (c *counted) unlock(ctx context.Context) error {
	if c.holds = max(c.holds-1, 0); c.holds > 0 {
		return nil
	}
	return c.inner.Unlock(ctx)
}
