package runner

import (
	"context"
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
)

// invoke records the invocation of a call to the lock.
func (c *client) invoke(e history.Event, also func()) {
	e.Type = history.Invoke
	c.record(e, func() {
		if c.invoked = int64(len(c.run.recorder.history.Events)); also != nil {
			also()
		}
	})
}

// begin makes the context of the call that was just invoked. end is told whether the call has acquired the lock.
func (c *client) begin(what faults.Call) (ctx context.Context, end func(held bool)) {
	call := c.calls.Begin(what, c.depth > 0)
	c.do(func() {
		call.Index = c.invoked
		c.process.NoteCall()
	})
	parent, done := c.callerContext(what), c.process.Work(call)
	over := func(bool) {
		call.Return()
		done()
	}
	cancels, outlives := c.run.cancelsCalls, what == faults.Acquire && c.run.policy.contextEnd != onReturn
	if !cancels && !outlives {
		return parent, over
	}
	ctx, cancel := impl.WithEnd(parent)
	c.under.Store(&cancel)
	return ctx, func(held bool) {
		over(held)
		c.under.Store(nil)
		if held && outlives {
			c.contexts = append(c.contexts, cancel)
		} else if cancels {
			cancel(false)
		}
	}
}

// contextOfStep derives the context of an acquire that its step may end. end is called when the acquire has succeeded.
func (c *client) contextOfStep(
	parent context.Context, step scenarios.Step,
) (ctx context.Context, end func() history.ContextEnd) {
	if !step.EndsContext() || c.run.keepsContexts {
		return parent, func() history.ContextEnd { return "" }
	}
	ctx, cancel := impl.WithEnd(parent)
	return ctx, func() history.ContextEnd {
		// In an event of its own, the lock's goroutines cannot race with the client.
		c.do(func() { c.run.world.At(c.run.world.Now(), func() { cancel(step.TimesOut) }) })
		if step.TimesOut {
			return history.ContextTimedOut
		}
		return history.ContextCancelled
	}
}

// endContexts cancels the contexts of a hold's acquires at its outermost release, if the policy says that it is time.
func (c *client) endContexts(now contextEnd) {
	if c.depth == 0 && c.run.policy.contextEnd == now {
		for _, cancel := range c.contexts {
			cancel(false)
		}
		c.contexts = nil
	}
}

// cancelCalls ends the calls to the lock that the threads of a machine are in, and reports whether there was one. They
// end in an event of their own: a request that is about to leave leaves.
func (r *run) cancelCalls(machine string, fault faults.Fault) bool {
	found := false
	for _, c := range r.clients {
		if under := c.under.Load(); under != nil && c.node.Name() == machine && !c.calls.Dead {
			found = true
			r.world.At(r.world.Now(), func() { (*under)(fault.Timeout) })
		}
	}
	return found
}

func has(plan faults.Plan, kind faults.Kind) bool {
	return slices.ContainsFunc(plan, func(f faults.Fault) bool { return f.Kind == kind })
}
