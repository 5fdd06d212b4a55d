package main

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/impl"
)

// As in the test of the Redis article.
const (
	workers      = 5
	maxReentries = 4
)

var errTooFewHolds = errors.New("there were too few holds for an overlap; raise -duration or -wait")

// contest is what the workers of one lock share. They run in one process, so a counter shows their overlaps.
type contest struct {
	options
	end                        time.Time
	threads, inside            atomic.Int64
	holds, reentries, overlaps atomic.Int64
}

// contend runs the workers until their time is up, or one of them fails.
func contend(ctx context.Context, o options, lock design) (*contest, error) {
	// The last acquires may wait and work after the end. Beyond that, a server has stopped replying.
	limit := o.duration + o.wait + workers*o.work + time.Minute
	ctx, cancel := context.WithTimeoutCause(ctx, limit, errors.New("the server does not reply; check its address"))
	defer cancel()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	c := &contest{options: o, end: time.Now().Add(o.duration)}
	var group sync.WaitGroup
	for range workers {
		group.Go(func() {
			for c.running(ctx) {
				if err := c.runWorker(ctx, lock); err != nil {
					fail(err)
				}
			}
		})
	}
	group.Wait()
	if c.holds.Load() < 2 {
		fail(errTooFewHolds)
	}
	return c, context.Cause(ctx)
}

func (c *contest) running(ctx context.Context) bool {
	return ctx.Err() == nil && time.Now().Before(c.end)
}

// runWorker takes the lock again and again as one owner, until the time is up or it abandons a hold.
func (c *contest) runWorker(ctx context.Context, d design) error {
	ctx, disconnect := context.WithCancel(ctx)
	defer disconnect()
	lock, err := d.open(ctx, c.options, c.threads.Add(1))
	if err != nil {
		return err
	}
	for {
		held, err := c.takeTurn(ctx, lock)
		if err != nil || held && c.abandon || !c.running(ctx) {
			return err
		}
	}
}

// takeTurn makes one timed acquire, and runs the critical section if that succeeds.
func (c *contest) takeTurn(ctx context.Context, lock impl.Lock) (held bool, err error) {
	held, err = lock.TryLockFor(ctx, c.wait)
	if !held {
		return false, err
	}
	c.holds.Add(1)
	if c.inside.Add(1) > 1 {
		c.overlaps.Add(1)
	}
	err = c.reenterAndWork(ctx, lock, rand.N(maxReentries+1))
	c.inside.Add(-1)
	if err != nil || c.abandon {
		return true, err
	}
	return true, unlessLost(lock.Unlock(ctx))
}

func (c *contest) reenterAndWork(ctx context.Context, lock impl.Lock, reentries int) error {
	if reentries == 0 {
		time.Sleep(c.work)
		return nil
	}
	// One attempt is enough for a holder. One that has lost the lock leaves, and does not wait in its critical section.
	held, err := lock.TryLock(ctx)
	if !held {
		return unlessLost(err)
	}
	c.reentries.Add(1)
	if err := c.reenterAndWork(ctx, lock, reentries-1); err != nil {
		return err
	}
	return unlessLost(lock.Unlock(ctx))
}

// unlessLost lets a worker go on after a rival has taken its lock. Any harm shows as an overlap.
func unlessLost(err error) error {
	if errors.Is(err, impl.ErrLost) || errors.Is(err, impl.ErrNotOwner) {
		return nil
	}
	return err
}
