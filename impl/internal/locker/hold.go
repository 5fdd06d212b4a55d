package locker

import (
	"context"
	"time"
)

// holdKey finds a hold among the values of a context.
type holdKey struct {
	locker *Locker
	name   string
}

// hold implements impl.Hold.
type hold struct {
	holdKey
	grant  *Grant
	outer  *hold // through which it has re-entered
	scoped bool  // it belongs to a Do
	ctx    context.Context
	cancel context.CancelCauseFunc

	// Guarded by the mutex of the grant.
	released bool
	last     bool  // its release frees the lock
	loss     error // at the time of its release
}

func (h *hold) Context() context.Context { return holdContext{h.ctx, h} }
func (h *hold) Token() int64             { return h.grant.token }
func (h *hold) Deadline() time.Time      { return h.grant.Deadline() }

func (h *hold) Release(ctx context.Context) error {
	attempt, first, err := h.grant.leave(h)
	if attempt != nil {
		h.locker.forget(h.grant)
		if ctx.Done() == h.ctx.Done() {
			ctx = context.WithoutCancel(ctx) // the hold's own context has just ended, which is no reason not to wait
		}
		if first && ctx.Done() == nil {
			h.grant.runRelease() // the caller waits for it in any case
		} else if first {
			h.locker.runtime.Go(h.grant.runRelease)
		}
		if result := attempt.wait(ctx, h.locker.runtime); err == nil {
			err = result
		}
		if h.grant.observer != nil {
			h.grant.observer.ReleaseReturns()
		}
	}
	return h.locker.describe("release", h.name, err)
}

// holdContext carries a hold.
type holdContext struct {
	context.Context
	hold *hold
}

func (c holdContext) Value(key any) any {
	if key == c.hold.holdKey {
		return c.hold
	}
	return c.Context.Value(key)
}

// Err is never nil after the deadline, even if the timer is late.
func (c holdContext) Err() error {
	if c.Context.Err() == nil {
		_ = c.hold.grant.check() // a loss cancels the context
	}
	return c.Context.Err()
}
