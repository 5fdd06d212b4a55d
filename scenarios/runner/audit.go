package runner

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
	"github.com/picklock-dev/picklock/sim"
)

// This file audits what a lock, a job or a loop leaves behind. leftovers.go has the part that depends on the server.

// audit records what is left of calls and holds that have ended. It lets time pass only while something is left, since
// a cleanup in the background may still remove that.
func (d *director) audit(*client) {
	for _, patience := range []time.Duration{d.scenario.Lease, d.bound()} {
		if d.leftovers() == nil && d.sessionGrowth().After == nil {
			return
		}
		d.pass(patience)
	}
	if !d.over() {
		d.recording.Leftovers, d.recording.Growth = d.leftovers(), d.sessionGrowth()
	}
}

// auditApplication follows the workload of a job or a loop. What these do meanwhile is no part of the run.
func (r *run) auditApplication() {
	r.awaitOpenCalls()
	if r.over() || r.world.Failed() != nil || !r.rules.probes || !r.backend.available() || r.leftovers() == nil {
		return
	}
	account := r.account
	r.seal()
	newDirector(r).audit(nil)
	r.account = account
}

// leftovers has the requests of only one hold: the earliest, since a counterexample can show most of those.
func (r *run) leftovers() []warning.Leftover {
	var earliest []warning.Leftover
	for _, q := range slices.Backward(r.idleRequests) {
		if r.world.Now()-q.sent >= r.scenario.Lease || !r.isIdle(q.by) {
			continue
		}
		if taken := r.backend.endedHold(q); taken != nil && (earliest == nil || taken.Index < earliest[0].Origin) {
			earliest = []warning.Leftover{{
				Kind: warning.Requests, Machine: q.by.node.Name(), What: q.args[0], Origin: taken.Index, Seen: q.sent,
			}}
		}
	}
	return append(r.backend.leftovers(), earliest...)
}

// sessionGrowth compares a lock's sessions and ephemeral nodes with those of as many unused handles. It is zero unless
// there are more. An inspected run measures their growth instead.
func (r *run) sessionGrowth() warning.Growth {
	if r.footprint.idle == nil || r.inspected() {
		return warning.Growth{}
	}
	usual, now := warning.Census{}, r.backend.sessionCensus()
	for name, n := range r.footprint.idle { // order-free: fills a map
		usual[name] = n * len(r.survivors())
	}
	if now.Exceeds(usual) == nil {
		return warning.Growth{}
	}
	return warning.Growth{Before: usual, After: now}
}

// isIdle reports whether a client's process lives and has no use for the lock. An application that works from its own
// timers may want it at any time.
func (r *run) isIdle(c *client) bool {
	return c != nil && !c.calls.Dead && !r.isCalling(c.node) &&
		!slices.ContainsFunc(r.clients, func(other *client) bool { return other.ofTimer })
}

// idleRequest is one that a machine sent outside of its calls and holds.
type idleRequest struct {
	by   *client
	sent time.Duration
	args []string
}

// mostIdleRequests bounds the cost of a machine that is busy in the background.
const mostIdleRequests = 64

func (r *run) noteIdleRequest(m *sim.Message) {
	for _, args := range m.Requests() {
		r.idleRequests = append(r.idleRequests, idleRequest{r.clientOn(m.Client()), r.world.Now(), args})
	}
	r.idleRequests = r.idleRequests[max(len(r.idleRequests)-mostIdleRequests, 0):]
}

// lastWrite finds the last recorded write to a key or node that passes a test; nil if there is none.
func (r *run) lastWrite(key string, test func(*history.Event, history.KeyState) bool) *history.Event {
	events := r.recorder.history.Events
	for i := len(events) - 1; i >= 0; i-- {
		if e := &events[i]; e.Effect != nil &&
			slices.ContainsFunc(e.Effect.Keys, func(k history.KeyState) bool { return k.Key == key && test(e, k) }) {
			return e
		}
	}
	return nil
}
