package runner

import (
	"context"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/impl"
)

func forLoop(entry *impl.Entry) policy {
	p := forFunction(entry)
	p.describe = func(h *history.Header) { h.Loop = &history.Loop{Restarts: entry.Guarantees.Loop.Restarts} }
	p.cancelled = (*client).stopLoop
	return p
}

// runLoop runs the leader loop until it returns. A loop does not keep the run going: that ends with the first duty at
// the end of the workload, or when the time for one is up.
func (c *client) runLoop() {
	r, call := c.run, &functionCall{}
	c.callFunction(call, func() {
		r.looped = append(r.looped, c.node)
		if r.finished(c); !r.awaitsDuty && r.world.Now() < r.scenario.Until {
			r.awaitsDuty = true
			r.unfinished++
		}
	}, func() {
		c.calls.Holds = false
		if !call.cancelled && r.entry.Guarantees.Loop.Restarts > 0 {
			r.world.At(r.world.Now(), func() { c.endProcess(history.Exited) })
		}
	})
}

// Duty implements declared.StandIn. Whoever did it last is the leader.
func (s standIn) Duty(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	c, r, stack := s.client, s.run, s.source(ctx)
	c.do(func() {
		if r.world.Now() < 0 {
			return
		}
		r.noteEntered(c.add(history.Event{Type: history.Info, F: history.Duty}), stack)
		if r.account.Duties++; c.function != nil {
			c.function.enteredStandIn = true
			r.doubtLockKeys(c.function)
		}
		r.lastDuty, c.burst = r.world.Now(), burst{}
		r.recorder.waits(c, false) // for good: a former leader must not oversleep the news either
		for _, other := range r.clients {
			other.calls.Holds = other == c
		}
		if r.awaitsDuty && r.world.Now() >= r.scenario.Until {
			r.awaitsDuty = false
			r.unfinished--
		}
		r.injector.InSection(c.node.Name())
	})
	return nil
}

// stopLoop records that the loop is told to stop. One that does not return within a lease is killed, as a deployment
// does it: a thread cannot be cancelled in every language.
func (c *client) stopLoop() {
	r, call := c.run, c.function
	if call.returned || c.calls.Dead {
		return
	}
	c.add(history.Event{Type: history.Info, F: history.Stop})
	r.world.At(r.world.Now()+r.scenario.Lease, func() {
		if !call.returned {
			c.endProcess(history.Killed)
		}
	})
}

// endProcess ends the client's process without a fault.
func (c *client) endProcess(why string) {
	if !c.calls.Dead {
		c.run.ended(c.node.Name(), why)
		c.node.Crash(false)
	}
}

// supervise starts a new process in place of one that has ended, if the loop declares that and was not stopped.
func (c *client) supervise() {
	r, after := c.run, c.run.entry.Guarantees.Loop.Restarts
	if after == 0 || c.function != nil && c.function.cancelled {
		return
	}
	r.world.At(r.world.Now()+after, func() {
		if c.node.Process() == c.process && c.node.Crashed() {
			r.generations[c.node.Name()]++
			c.node.Restart(false)
		}
	})
}
