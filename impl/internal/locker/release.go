package locker

import (
	"context"
	"errors"
	"fmt"

	"github.com/picklock-dev/picklock/impl"
)

// Free makes one attempt, of bounded duration, to free a lock on the server. It is called again while it asks for a
// retry. An error made by Lost says that the server had certainly ended the grant before.
type Free func(ctx context.Context) (retry bool, err error)

type releaseAttempt struct {
	done chan struct{}
	err  error
}

// discard frees the lock in the background, without regard to holds. It is for a grant that no caller has received.
func (g *Grant) discard(name string) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if g.beginReleaseLocked() {
		g.name = name
		g.runtime.Go(g.runRelease)
	}
}

// ReleaseObserver follows the release of a grant. Its methods must not block or call the grant.
type ReleaseObserver interface {
	// ReleaseBegun is called once, before the first attempt. held is false for a grant that no caller has received.
	ReleaseBegun(held bool)
	// ReleaseReturns is called just before each Release of the last hold returns, whether or not the lock is free.
	ReleaseReturns()
}

// Observe sets the observer. A Backend calls it before it returns the grant.
func (g *Grant) Observe(o ReleaseObserver) { g.observer = o }

// beginReleaseLocked ends the grant, unless that was done before. If it reports true, runRelease must follow.
func (g *Grant) beginReleaseLocked() bool {
	if g.release != nil {
		return false
	}
	g.stopLocked()
	g.release = &releaseAttempt{done: make(chan struct{})}
	if g.observer != nil {
		g.observer.ReleaseBegun(g.held)
	}
	g.runtime.begin()
	close(g.vacated)
	return true
}

// runRelease makes the first attempt, and leaves any further ones to the background.
func (g *Grant) runRelease() {
	r := g.runtime
	retry, err := g.attemptRelease(r.Context)
	if !retry {
		g.logRelease(err)
		r.end()
		return
	}
	r.Warn("lock release failed, retrying", "lock", g.name, "token", g.token, "error", err)
	r.Go(func() {
		defer r.end()
		r.repeat(func(ctx context.Context) bool {
			retry, err = g.attemptRelease(ctx)
			return !retry
		})
		g.logRelease(err)
	})
}

// logRelease logs the result of the last attempt, unless it is a loss that was known before.
func (g *Grant) logRelease(err error) {
	if err == nil {
		return
	}
	loss, lost := errors.AsType[lostError](err)
	switch {
	case !lost:
		g.runtime.Warn("lock release failed", "lock", g.name, "token", g.token, "error", err)
	case g.held && g.check() == nil:
		g.runtime.Warn("lock lost", "lock", g.name, "token", g.token, "error", loss.reason)
	}
}

func (g *Grant) attemptRelease(ctx context.Context) (retry bool, err error) {
	retry, err = g.free(ctx)
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.release.err = err
	if close(g.release.done); retry {
		g.release = &releaseAttempt{done: make(chan struct{})}
	}
	return retry, err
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
