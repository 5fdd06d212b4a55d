package locker

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"
)

// Grant is the ownership of a lock on the server. A hold and its re-entries share one. The Backend extends it or
// reports its loss, and it is lost by itself at its deadline. Its methods never block.
type Grant struct {
	runtime *Runtime
	token   int64
	free    Free
	live    context.Context
	endLive context.CancelFunc
	vacated chan struct{} // closed when no hold is left

	observer ReleaseObserver // may be nil

	mutex    sync.Mutex // never held across a wait
	name     string     // for the log; set by the first hold, or by discard
	deadline time.Time
	timer    clockwork.Timer
	holds    []*hold
	held     bool // it has had a hold
	closing  bool
	onStop   func() // takes the grant out of its Renewals
	failure  error  // of the latest renewal
	loss     error
	release  *releaseAttempt // the current or final one; nil before the last hold is released
}

// NewGrant starts to watch a deadline, which must come before the server can admit a rival. free is called after the
// last hold is released, also if the grant was lost.
func (r *Runtime) NewGrant(token int64, deadline time.Time, free Free) *Grant {
	g := &Grant{runtime: r, token: token, deadline: deadline, free: free, vacated: make(chan struct{})}
	g.live, g.endLive = context.WithCancel(r.Context)
	g.watchDeadline()
	return g
}

// Context ends when renewal must stop: the grant is lost or released, or the Locker is closing and no Do runs
// under the grant.
func (g *Grant) Context() context.Context { return g.live }

// Deadline is when the grant is lost unless it is extended.
func (g *Grant) Deadline() time.Time {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return g.deadline
}

// Extend moves the deadline forward, and reports whether the grant is still live. An expired grant stays lost.
func (g *Grant) Extend(deadline time.Time) bool {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if g.checkLocked() != nil || g.live.Err() != nil {
		return false
	}
	if g.failure = nil; deadline.After(g.deadline) {
		g.deadline = deadline
	}
	return true
}

// RenewalFailed records an error, which becomes part of the cause if the grant then expires.
func (g *Grant) RenewalFailed(err error) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if g.failure == nil && g.live.Err() == nil {
		g.runtime.Warn("lock renewal failed, retrying", "lock", g.name, "token", g.token, "deadline", g.deadline,
			"error", err)
	}
	g.failure = err
}

// Lose ends the contexts of the holds before it returns. It does nothing after a loss or the last release.
func (g *Grant) Lose(reason error) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.loseLocked(reason)
}

func (g *Grant) loseLocked(reason error) {
	if g.loss != nil || g.release != nil {
		return
	}
	g.loss = Lost(reason)
	g.stopLocked()
	g.cancelHoldsLocked(g.loss)
	if len(g.holds) > 0 {
		g.runtime.Warn("lock lost", "lock", g.name, "token", g.token, "error", reason)
	}
}

func (g *Grant) stopLocked() {
	if g.endLive(); g.timer != nil {
		g.timer.Stop()
	}
	if g.onStop != nil {
		g.onStop()
		g.onStop = nil
	}
}

func (g *Grant) cancelHoldsLocked(cause error) {
	for _, h := range g.holds {
		h.cancel(cause)
	}
}

// interrupt asks the holders to stop, and returns the present deadline.
func (g *Grant) interrupt() time.Time {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.closing = true
	g.stopIfAbandonedLocked()
	g.cancelHoldsLocked(ErrClosed)
	return g.deadline
}

// stopIfAbandonedLocked ends the renewal after Close, unless a Do is running. Do is certain to release, whereas a hold
// from Acquire may have been forgotten. The grant stays valid until its deadline.
func (g *Grant) stopIfAbandonedLocked() {
	if g.closing && !slices.ContainsFunc(g.holds, func(h *hold) bool { return h.scoped }) {
		g.stopLocked()
	}
}

// awaitVacated waits until no hold is left, but not beyond limit, and not for a lost grant.
func (g *Grant) awaitVacated(limit time.Time) {
	if r := g.runtime; g.check() == nil {
		r.Await(r.Context, g.vacated, r.Until(limit))
	}
}

func (g *Grant) watchDeadline() {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if g.checkLocked() == nil && g.live.Err() == nil {
		g.timer = g.runtime.Clock.AfterFunc(g.runtime.nextCheck(g.deadline), g.watchDeadline)
	}
}

// check returns the loss, if any. It reads the clock, because after a pause the holder can run before the timer does.
func (g *Grant) check() error {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return g.checkLocked()
}

func (g *Grant) checkLocked() error {
	switch {
	case g.loss != nil || g.runtime.Until(g.deadline) > 0:
	case g.failure != nil:
		g.loseLocked(fmt.Errorf("%w: %w", errExpired, g.failure))
	default:
		g.loseLocked(errExpired)
	}
	return g.loss
}

// join adds a hold. It returns ErrReleased if the hold re-enters through one that has been released.
func (g *Grant) join(h *hold) error {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if h.outer != nil && h.outer.released {
		return ErrReleased
	}
	if err := g.checkLocked(); err != nil {
		return err
	}
	g.name, g.held, g.holds = h.name, true, append(g.holds, h)
	return nil
}

// leave removes a hold, unless that was done before. If it was the last one, leave returns the attempt to wait for.
// With first, the caller must make that attempt.
func (g *Grant) leave(h *hold) (attempt *releaseAttempt, first bool, loss error) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if !h.released {
		h.released, h.loss = true, g.checkLocked()
		h.cancel(ErrReleased)
		g.holds = slices.DeleteFunc(g.holds, func(other *hold) bool { return other == h })
		first = len(g.holds) == 0 && g.beginReleaseLocked()
		h.last = g.release != nil
		g.stopIfAbandonedLocked()
	}
	if h.last {
		attempt = g.release
	}
	return attempt, first, h.loss
}
