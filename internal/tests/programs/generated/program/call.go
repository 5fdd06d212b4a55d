package program

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/picklock-dev/picklock"
)

// pieces is into how many "pieces" divides the work.
const pieces = 3

// call is one call of a job or a handler.
type call struct {
	*process

	ctx context.Context
	// item is the order, or else the hour.
	item    string
	balance int
	worked  bool
	// writing is the write that "bug-asyncwrite" has begun.
	writing  sync.WaitGroup
	writeErr error
}

func (a *process) call(ctx context.Context) (err error) {
	request, hour := picklock.CallOf(ctx), time.Now().UTC().Format("2006-01-02T15")
	c := &call{process: a, ctx: ctx, item: append(request.Inputs, hour)[0]}
	if !a.beforeLock(ctx) {
		return nil
	}
	if a.Has("once", "periodic", "bug-readfirst") {
		if wanted, err := c.read(ctx); !wanted {
			return err
		}
	}
	outer := a.newLock(a.lockKey("billing", request, hour), outerLease(a.Point))
	err = c.withLock(ctx, outer, a.patience(), func(held context.Context) error {
		if !a.Has("nested") {
			return c.section(held, outer)
		}
		second := a.newLock(a.lockKey("ledger", request, hour), a.lease)
		return c.withLock(held, second, 0, func(held context.Context) error { return c.section(held, outer, second) })
	})
	if c.writing.Wait(); !c.worked {
		return err
	}
	if a.Has("bug-writelast") {
		err = c.write(ctx)
	}
	a.afterRelease(ctx)
	return cmp.Or(err, c.writeErr)
}

// patience is how long an application waits for its lock.
func (a *process) patience() time.Duration {
	if a.Waits() {
		return a.lease * 6 / 5
	}
	return 0
}

// withLock runs f under a lock, or skips it.
func (c *call) withLock(ctx context.Context, l *lock, patience time.Duration, f func(context.Context) error) error {
	ok, err := l.acquire(ctx, patience)
	if refused := !ok && err == nil; refused && c.Has("bug-refuseddel") {
		l.remove(ctx)
	} else if refused && c.Has("bug-ignorerefusal") {
		ok = true
	}
	if !ok {
		l.giveUp(ctx)
		return err
	}
	if c.Has("bug-earlyrelease") {
		_ = l.release(ctx)
		return f(ctx)
	}
	held, stop := l.keep(ctx)
	err = f(held)
	stop()
	switch {
	case err != nil && c.Has("bug-keeponerror"):
	case err == nil && c.Has("claim"): // the key marks the period
	case c.Has("bug-cancelrelease"):
		_ = l.release(ctx)
	case c.Has("asyncrelease"):
		go func() { _ = l.release(context.WithoutCancel(ctx)) }()
	default:
		_ = l.release(context.WithoutCancel(ctx))
	}
	return err
}

// giveUp follows an acquire that has failed.
func (l *lock) giveUp(ctx context.Context) {
	if l.Has("alwaysrelease") {
		_ = l.release(context.WithoutCancel(ctx))
	}
	l.refused(ctx)
}

// section is what a call does under its locks.
func (c *call) section(held context.Context, locks ...*lock) error {
	if !c.Has("bug-readfirst", "bug-norecheck") {
		if wanted, err := c.read(held); !wanted {
			return err
		}
	}
	if c.Has("mark") {
		if err := c.put(held, "done:"+c.item, 1); err != nil {
			return err
		}
	}
	c.afterAcquire(held, locks[0])
	defer c.beforeRelease(c.ctx, locks[0])
	if c.wasHeldUp(locks) {
		return errLost
	}
	if err := c.work(held, locks); err != nil {
		return err
	}
	switch c.worked = true; {
	case c.Has("bug-writelast"):
	case c.Has("bug-asyncwrite"):
		c.writing.Go(func() { c.writeErr = c.write(c.ctx) })
	default:
		return c.write(c.ctx)
	}
	return nil
}

// wasHeldUp reports whether the requests since the grant have left too little of a lease for the work. A program that
// renews in the background has its own ways to notice that.
func (c *call) wasHeldUp(locks []*lock) bool {
	return c.OnRedis() && !c.Has("watchdog", "stops") && slices.ContainsFunc(locks, func(l *lock) bool {
		return time.Until(l.deadline()) < min(longest(c.Point), l.granted()*7/10)
	})
}

// hasTime reports whether a piece of work fits into the leases. It only matters with several servers: one of them can
// hold up the call's other requests, and a fault of a minority excuses no overlap.
func (c *call) hasTime(locks []*lock) bool {
	return !c.Has("servers3") || c.Has("watchdog", "stops", "bug-shortlease") ||
		!slices.ContainsFunc(locks, func(l *lock) bool { return time.Until(l.deadline()) < longest(c.Point) })
}

func (c *call) work(ctx context.Context, locks []*lock) error {
	switch {
	case c.Has("pieces"):
		return c.workInPieces(ctx, locks)
	case !c.hasTime(locks):
		return errLost
	case c.Has("parallel"):
		var all sync.WaitGroup
		var errs [2]error
		for i := range errs {
			all.Go(func() { errs[i] = c.m.Work(ctx) })
		}
		all.Wait()
		return cmp.Or(errs[:]...)
	}
	return c.m.Work(ctx)
}

func (c *call) workInPieces(ctx context.Context, locks []*lock) error {
	for i := range pieces {
		c.progress(ctx, i)
		for _, l := range locks {
			if c.Has("extends") && i > 0 {
				if ok, err := l.renew(ctx); !ok {
					return cmp.Or(err, errLost)
				}
			} else if c.Has("watchdog") && !l.valid() {
				return errLost
			}
		}
		if !c.hasTime(locks) {
			return errLost
		} else if err := c.m.Work(ctx); err != nil {
			return err
		}
	}
	return nil
}
