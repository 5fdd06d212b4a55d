package runner

import (
	"context"
	"sync/atomic"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
)

// caller is the code that uses the lock, from its outermost acquire to the end of its last release. It exists only in
// runs in which a fault can cancel it.
type caller struct {
	ctx context.Context
	end atomic.Pointer[func(timeout bool)]
	// insists says that it repeats a release, for which it takes a live context.
	insists bool
}

func (c *caller) cancelled() bool { return c.ctx != nil && c.ctx.Err() != nil }

func (c *caller) done() <-chan struct{} {
	if c.ctx == nil {
		return nil
	}
	return c.ctx.Done()
}

func (c *client) summonCaller() {
	if c.run.cancelsCallers {
		ctx, end := impl.WithEnd(c.process.Context())
		c.caller.ctx = declared.AsCaller(ctx)
		c.caller.end.Store(&end)
	}
}

// dismissCaller forgets the caller once it holds nothing. Its context stays live for what the lock still does.
func (c *client) dismissCaller() {
	if c.caller.ctx != nil && !c.holdsAny() {
		c.caller.ctx = nil
		c.caller.end.Store(nil)
	}
}

// callerContext is what the context of a call derives from.
func (c *client) callerContext(what faults.Call) context.Context {
	if c.caller.ctx == nil || what == faults.Release && c.caller.insists {
		return c.process.Context()
	}
	return c.caller.ctx
}

// cancelCallers cancels the callers on a machine, and reports whether there was one. They stop relying on their holds
// at once, since a lock may tie a hold to the context of its acquire.
func (r *run) cancelCallers(machine string, timeout bool) (found bool) {
	for _, c := range r.clients {
		if c.node.Name() != machine || c.calls.Dead || c.caller.end.Load() == nil {
			continue
		}
		found = true
		r.world.At(r.world.Now(), func() {
			if end := c.caller.end.Load(); end != nil {
				for _, held := range r.recorder.holds[c] {
					r.recorder.lose(c, held.slot, history.FaultCancelCaller)
				}
				(*end)(timeout)
			}
		})
	}
	return found
}
