package locker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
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

	mutex    sync.Mutex // never held across a wait
	deadline time.Time
	timer    clockwork.Timer
	holds    []*hold
	failure  error // of the latest renewal
	loss     error
	release  *releaseAttempt // the current or final one; nil before the last hold is released
}

// Free makes one attempt, of bounded duration, to free a lock on the server. It is called again while it asks for a
// retry. An error made by Lost says that the server had certainly ended the grant before.
type Free func(ctx context.Context) (retry bool, err error)

type releaseAttempt struct {
	done chan struct{}
	err  error
}

// NewGrant starts to watch a deadline, which must come before the server can admit a rival. free is called after the
// last hold is released, also if the grant was lost.
func (r *Runtime) NewGrant(token int64, deadline time.Time, free Free) *Grant {
	g := &Grant{runtime: r, token: token, deadline: deadline, free: free, vacated: make(chan struct{})}
	g.live, g.endLive = context.WithCancel(r.Context)
	g.watchDeadline()
	return g
}

// Context ends when renewal must stop: the grant is lost or released, or the Locker is closing.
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
	if g.stopLocked(); !g.runtime.Off(noLossSignal) {
		g.cancelHoldsLocked(g.loss)
	}
}

func (g *Grant) stopLocked() {
	if g.endLive(); g.timer != nil {
		g.timer.Stop()
	}
}

func (g *Grant) cancelHoldsLocked(cause error) {
	for _, h := range g.holds {
		h.cancel(cause)
	}
}

// interrupt stops renewal and asks the holders to stop. The grant stays valid until its deadline.
func (g *Grant) interrupt() {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.stopLocked()
	g.cancelHoldsLocked(ErrClosed)
}

func (g *Grant) watchDeadline() {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if clock := g.runtime.Clock; g.checkLocked() == nil && g.live.Err() == nil {
		g.timer = clock.AfterFunc(max(clock.Until(g.deadline), time.Microsecond), g.watchDeadline)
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
	case g.loss != nil || g.runtime.Clock.Until(g.deadline) > 0:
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
	g.holds = append(g.holds, h)
	return nil
}

// leave removes a hold, unless that was done before. If it was the last one, leave returns the attempt to wait for.
func (g *Grant) leave(h *hold) (attempt *releaseAttempt, loss error) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if !h.released {
		h.released, h.loss = true, g.checkLocked()
		h.cancel(ErrReleased)
		g.holds = slices.DeleteFunc(g.holds, func(other *hold) bool { return other == h })
		if h.last = len(g.holds) == 0 || g.runtime.Off(innerReleaseFrees); h.last && g.release == nil {
			g.startReleaseLocked()
		}
	}
	if h.last {
		attempt = g.release
	}
	return attempt, h.loss
}

// discard frees a grant that no caller has received.
func (g *Grant) discard() {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.startReleaseLocked()
}

func (g *Grant) startReleaseLocked() {
	g.stopLocked()
	g.release = &releaseAttempt{done: make(chan struct{})}
	g.runtime.Retry(func(ctx context.Context) bool {
		retry, err := g.free(ctx)
		retry = retry && !g.runtime.Off(releaseNotRetried)
		g.mutex.Lock()
		defer g.mutex.Unlock()
		g.release.err = err
		if close(g.release.done); retry {
			g.release = &releaseAttempt{done: make(chan struct{})}
		}
		return !retry
	})
	close(g.vacated)
}

// wait returns the result of the attempt, or the reason for not waiting any longer.
func (a *releaseAttempt) wait(ctx context.Context, r *Runtime) error {
	// ranked: the result wins, below
	select {
	case <-a.done:
	case <-ctx.Done():
	case <-r.Context.Done():
	}
	err := ErrClosed
	select {
	case <-a.done:
		err = a.err
	default:
		if ctx.Err() != nil {
			err = ctx.Err()
		}
	}
	if err == nil || errors.Is(err, impl.ErrLost) {
		return err
	}
	return fmt.Errorf("not confirmed by the server: %w", err)
}
