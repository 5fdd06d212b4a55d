package runner

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/ownership"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
)

// A call that is still open after the workload may only be asleep. It gets this long to return, or twice the length of
// the run, which is enough for a backoff that doubles. The limit on events bounds the cost of one that polls.
const (
	openCallPatience = 10 * time.Minute
	openCallEvents   = 20_000
)

// openCall is a call that had not returned at the end of the workload.
type openCall struct {
	*requests.Call

	by *client
}

// awaitOpenCalls lets the world go on, and sets history.Event.Endless if no open call gets any further.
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
	progressed := func() bool {
		return r.over() || slices.ContainsFunc(open, func(call openCall) bool { return !call.IsUnderWay() })
	}
	r.seal()
	r.world.RunUntil(r.world.Now()+max(openCallPatience, 2*r.world.Now()), func() bool {
		return progressed() || r.runaway.allSteps > lastEvent
	})
	if progressed() || r.world.Failed() != nil {
		return
	}
	for _, call := range open {
		r.recorder.history.Events[call.Index-1].Endless = r.policy.mustReturn(call) && !r.isHindered(call.by)
	}
}

func (r *run) openCalls() (open []openCall) {
	if r.policy.mustReturn == nil || r.scenario.Grants > 0 || r.hasTableResults() {
		return nil
	}
	for _, c := range r.clients {
		if call := c.calls.Latest(); call != nil && call.Index > 0 && call.IsUnderWay() && !c.calls.Dead {
			open = append(open, openCall{call, c})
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
