package runner

import (
	"context"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim"
)

func (s standIn) latestCall(context.Context) *functionCall { return s.called.Load() }

// concurrentCall is the originOf a context, unless that is over.
func (s standIn) concurrentCall(ctx context.Context) *functionCall {
	if call := originOf(ctx); call != nil && !call.over.Load() {
		return call
	}
	return nil
}

// originOf finds a call by its context, or else by the goroutine that started this one; nil if there is none.
func originOf(ctx context.Context) *functionCall {
	call, _ := declared.InvocationOf(ctx).Call.(*functionCall)
	if first, is := sim.Purpose().(*requests.Call); is && call == nil {
		call, _ = first.Of.(*functionCall)
	}
	return call
}

// timerCall begins a call for work that the application has started by itself. It gets a thread of its own in the
// history, and takes as long as work can. It has the inputs of the call that has left it behind, which may be nil, but
// not the entry point: that would change the signatures in accepted entries.
func (c *client) timerCall(origin *functionCall) *functionCall {
	r, call := c.run, &functionCall{}
	if origin != nil && len(origin.words) > 1 {
		call.words = append([]string{""}, origin.words[1:]...)
	}
	if call.span = r.entry.Guarantees.Job.Longest; r.world.Now() < 0 { // the history has not begun
		c.process.Clock().Sleep(-r.world.Now())
	}
	c.do(func() {
		call.by = r.timerThread(c)
		call.by.beginCall(call, call.by.calls.Begin(faults.Acquire, false))
		if r.origins == nil {
			r.origins = map[int64]int64{}
		}
		if origin == nil {
			r.origins[call.id] = 0
		} else if !origin.enteredStandIn {
			r.origins[call.id], origin.enteredStandIn = origin.id, true
		}
	})
	return call
}

func (c *client) endTimerCall(call *functionCall) {
	c.do(func() {
		call.returned = true
		call.by.add(history.Event{Type: history.Info, F: history.Return})
		call.by.endPhase(history.Event{Type: history.OK, F: history.Release})
		c.run.countCall(call, nil)
	})
}

// timerThread finds or adds an idle one beside a client.
func (r *run) timerThread(beside *client) *client {
	for _, c := range r.clients {
		if c.ofTimer && c.process == beside.process && c.function.returned && c.function.working == 0 {
			return c
		}
	}
	c := &client{
		run: r, node: beside.node, process: beside.process, machine: beside.machine, identity: beside.identity,
		number: len(r.recorder.threads), link: noLink{}, finished: true, ofTimer: true,
	}
	c.calls.Process, c.calls.Machine, c.calls.Clock = c.number, c.node.Name(), beside.calls.Clock
	r.recorder.threads, r.clients = append(r.recorder.threads, c), append(r.clients, c)
	return c
}
