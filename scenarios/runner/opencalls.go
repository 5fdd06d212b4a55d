package runner

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
)

// A call that is still open after the workload may only be slow. It can be a defect only after openCallPatience, or
// twice the length of the run, which is enough for a backoff that doubles. The wait goes on for as long as its events
// last, and idle time takes none.
const (
	openCallPatience = 10 * time.Minute
	openCallHorizon  = 100 * 24 * time.Hour
	openCallEvents   = 20_000
)

// openCall is a call that had not returned at the end of the workload.
type openCall struct {
	*requests.Call

	by *client
	// lastTimer is when the last timer fires that its process had once the call was overdue.
	lastTimer time.Duration
}

// awaitOpenCalls lets the world go on. Open calls are overdue if all of them outlast the patience or the events.
// It sets history.Event.Endless for those whose wait was simulated whole, and which nothing else explains.
func (r *run) awaitOpenCalls() {
	open := r.openCalls()
	for _, call := range open {
		if r.isHindered(call.by) {
			r.recording.hindered = append(r.recording.hindered, call.by.node.Name())
		}
	}
	if !slices.ContainsFunc(open, r.policy.mustReturn) || r.over() || r.world.Failed() != nil || r.isHeld() {
		return
	}
	account, lastEvent := r.account, r.runaway.allSteps+openCallEvents
	defer func() { r.account = account }()
	broken := func() bool { return r.over() || r.world.Failed() != nil }
	isSpent := func() bool { return r.runaway.allSteps > lastEvent }
	progressed := func() bool {
		return broken() || slices.ContainsFunc(open, func(call openCall) bool { return !call.IsUnderWay() })
	}
	r.seal()
	start := r.world.Now()
	patience := max(openCallPatience, 2*start)
	r.world.RunUntil(start+patience, func() bool { return progressed() || isSpent() })
	if progressed() {
		return
	}
	waited := r.world.Now() - start
	var overdue []openCall
	for _, call := range open {
		if r.policy.mustReturn(call) && !r.isHindered(call.by) {
			call.lastTimer = call.by.process.LastTimer(openCallHorizon)
			overdue = append(overdue, call)
			r.recording.overdue = append(r.recording.overdue, warning.OverdueCall{Call: call.Index, Waited: waited})
		}
	}
	if waited < patience || len(overdue) == 0 {
		return
	}
	r.world.RunUntil(r.world.Now()+openCallHorizon, func() bool {
		return broken() || isSpent() || !slices.ContainsFunc(overdue, openCall.IsUnderWay)
	})
	if broken() {
		return
	}
	for _, call := range overdue {
		mayBeAsleep := call.lastTimer > r.world.Now()
		if call.IsUnderWay() && !call.by.calls.Dead && !mayBeAsleep {
			r.recorder.history.Events[call.Index-1].Endless = true
			r.recorder.history.Header.Checks.OpenFor = patience
		}
	}
}

func (r *run) openCalls() (open []openCall) {
	if r.policy.mustReturn == nil || !r.rules.awaitsOpenCalls {
		return nil
	}
	for _, c := range r.clients {
		if call := c.calls.Latest(); call != nil && call.Index > 0 && call.IsUnderWay() && !c.calls.Dead {
			open = append(open, openCall{Call: call, by: c})
		}
	}
	return open
}

// isHindered reports whether a fault still affects a client: it lacks a reply, or has a connection that is dead.
func (r *run) isHindered(c *client) bool {
	traffic := r.recorder.traffic
	return c.node.HasHalfOpenConnection() || traffic != nil && traffic.AwaitsLostReply(c.node.Name())
}

// isHeld reports whether a job's lock is known to be taken, so that its calls have a reason to wait.
func (r *run) isHeld() bool {
	h := &r.recorder.history
	return h.Header.Job != nil && ownership.Of(h).FreeFrom() > r.world.Now()
}

// isUnjudged leaves out the calls of a lock that the checker bounds anyway: its waiters, and those pending at the heal.
func isUnjudged(call openCall) bool {
	r := call.by.run
	return call.Kind != faults.Acquire && r.recorder.history.Events[call.Index-1].Time >= r.scenario.Heal
}
