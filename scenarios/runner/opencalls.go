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
// last, and idle time takes none. If only the routines of its process use those up, openCallSilence is enough.
const (
	openCallPatience = 10 * time.Minute
	openCallSilence  = time.Minute
	openCallHorizon  = 100 * 24 * time.Hour
	openCallEvents   = 20_000
	// routineEvents are enough for a round of each routine, so that they include a moment between two rounds.
	routineEvents = 200
	// A call may be waiting for a routine that is due within roundHorizon. roundEvents pay for the time until then.
	roundHorizon = time.Hour
	roundEvents  = 80_000
)

// openCall is a call that had not returned at the end of the workload.
type openCall struct {
	*requests.Call

	by *client
	// lastTimer is when the last timer fires that its process had, beside its routines, once the call was overdue.
	lastTimer time.Duration
	// served is when it would have returned if it were waiting for a routine, such as the next flush of a buffer.
	served time.Duration
	// silences counts the searches that have found a moment at which nothing worked for it.
	silences int
	// These are as at the end of the workload. The counts are those of its job's call.
	hindered       bool
	sharedRequests int
	ownRequests    int64
}

// isDoneWithLock reports whether it is the call of a job that has worked, and since the end of the workload has asked
// for nothing that the job writes. Any such key can be a lock that the experiments have not proved.
func (call openCall) isDoneWithLock() bool {
	job := call.by.function
	return job != nil && call.Kind == faults.Release && job.sharedRequests == call.sharedRequests
}

// awaitsOutsider reports whether such a call has itself asked a server or the store for something else. A call that
// asks for nothing waits for its own process, as for a renewer that has died.
func (call openCall) awaitsOutsider() bool {
	return call.isDoneWithLock() && call.Own+call.by.function.accesses > call.ownRequests
}

// awaitOpenCalls lets the world go on. Open calls are overdue if all of them outlast the patience or the events.
// It sets history.Event.Endless for those that nothing explains, and Lingers for those that are busy after their work.
func (r *run) awaitOpenCalls() {
	open := r.openCalls()
	for i, call := range open {
		open[i].hindered = r.isHindered(call.by)
		if open[i].hindered {
			r.recording.Hindered = append(r.recording.Hindered, call.by.node.Name())
		}
	}
	if !slices.ContainsFunc(open, r.policy.mustReturn) || r.over() || r.world.Failed() != nil || r.isHeld() {
		return
	}
	account, lastEvent := r.account, r.runaway.allSteps+openCallEvents
	defer func() { r.account = account }()
	broken := func() bool { return r.over() || r.world.Failed() != nil }
	progressed := func() bool {
		return broken() || slices.ContainsFunc(open, func(call openCall) bool { return !call.IsUnderWay() })
	}
	r.seal()
	start := r.world.Now()
	patience := max(openCallPatience, 2*start)
	for i, call := range open {
		open[i].served = call.by.process.LastTimer(roundHorizon, true) + openCallSilence
	}
	// A call that is silent at two distant moments has not merely been between two of its own timers.
	searches := []int{lastEvent - openCallEvents/2, lastEvent}
	for _, event := range searches {
		r.world.RunUntil(start+patience, func() bool { return progressed() || r.runaway.allSteps > event })
		r.seekSilence(open, start+patience, progressed)
	}
	for _, call := range open {
		isBusy := call.awaitsOutsider() || call.isDoneWithLock() && progressed()
		if isBusy && call.silences < len(searches) && !call.hindered {
			r.recorder.history.Events[call.Index-1].Lingers = true
		}
	}
	if progressed() {
		r.noteCallsThatWentOn(open)
		return
	}
	waited := r.world.Now() - start
	var suspects []openCall
	for _, call := range open {
		if !r.policy.mustReturn(call) || r.isHindered(call.by) {
			continue
		}
		r.recording.Overdue = append(r.recording.Overdue, warning.OverdueCall{Call: call.Index, Waited: waited})
		if waited >= patience {
			call.lastTimer = call.by.process.LastTimer(openCallHorizon, false)
			suspects = append(suspects, call)
		} else if waited >= openCallSilence && call.silences == len(searches) {
			suspects = append(suspects, call)
		}
	}
	r.world.RunUntil(r.world.Now()+openCallHorizon, func() bool {
		return broken() || r.runaway.allSteps > lastEvent || !slices.ContainsFunc(suspects, openCall.IsUnderWay)
	})
	for _, call := range suspects {
		if call.lastTimer > r.world.Now() { // it may be asleep
			continue
		}
		if call.served > r.world.Now() {
			r.world.RunUntil(call.served, func() bool {
				return broken() || r.runaway.allSteps > lastEvent+roundEvents || !call.IsUnderWay()
			})
		}
		if call.awaitsOutsider() && call.silences < len(searches) {
			polls := r.stillPolls(call, broken)
			if polls { // its limit may lie beyond the events
				continue
			}
		}
		if !broken() && call.IsUnderWay() && !call.by.calls.Dead && call.served <= r.world.Now() {
			r.recorder.history.Events[call.Index-1].Endless = true
			r.recorder.history.Header.Checks.OpenFor = waited
		}
	}
}

// stillPolls looks through the next events for a request of a call, or a timer of its process beside the routines.
func (r *run) stillPolls(call openCall, stop func() bool) bool {
	sent, lastEvent := call.Own, r.runaway.allSteps+routineEvents
	polls := func() bool {
		return call.Own > sent || call.by.process.LastTimer(openCallHorizon, false) > r.world.Now()
	}
	r.world.RunUntil(r.world.Now()+roundHorizon, func() bool {
		return stop() || polls() || r.runaway.allSteps >= lastEvent
	})
	return polls()
}

// noteCallsThatWentOn tells the explanation which calls of a job were only asleep: they have worked since.
func (r *run) noteCallsThatWentOn(open []openCall) {
	log := r.recording.Outcome.Evidence
	if log == nil {
		return
	}
	log.WentOn = map[int64]time.Duration{}
	for _, call := range open {
		if call.ID != 0 && !call.IsUnderWay() && (call.by.calls.Holds || call.Current() != call.Call) {
			log.WentOn[call.ID] = r.world.Now()
		}
	}
}

// seekSilence looks through the next events for a moment at which the process of a call has neither a request under way
// nor a timer beside its routines.
func (r *run) seekSilence(open []openCall, until time.Duration, stop func() bool) {
	lastEvent, silent := r.runaway.allSteps+routineEvents, make([]bool, len(open))
	r.world.RunUntil(until, func() bool {
		if stop() || r.runaway.allSteps >= lastEvent || r.world.Now() >= until {
			return true
		}
		for i, call := range open {
			if silent[i] || call.by.node.AwaitsReply() {
				continue
			}
			if call.by.process.LastTimer(openCallHorizon, false) <= r.world.Now() {
				silent[i] = true
				open[i].silences++
			}
		}
		return !slices.Contains(silent, false)
	})
}

func (r *run) openCalls() (open []openCall) {
	if r.policy.mustReturn == nil || !r.rules.awaitsOpenCalls {
		return nil
	}
	for _, c := range r.clients {
		if call := c.calls.Latest(); call != nil && call.Index > 0 && call.IsUnderWay() && !c.calls.Dead {
			next := openCall{Call: call, by: c}
			if c.function != nil {
				next.sharedRequests, next.ownRequests = c.function.sharedRequests, call.Own+c.function.accesses
			}
			open = append(open, next)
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
