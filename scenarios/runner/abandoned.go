package runner

import (
	"slices"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim"
)

// abandonedAcquires are those of one machine that have given up and still send requests.
type abandonedAcquires struct {
	calls    map[*requests.Call]bool
	requests int
	// waiters is how many of them the engine knows of. It forgets them when a call begins or ends a wait.
	waiters int
}

// followAbandoned lets acquires that poll on after they have given up oversleep, as waiters do. That needs a machine
// that is idle or waits, since the engine cannot tell their timers from the others.
func (r *run) followAbandoned(m *sim.Message) {
	call, _ := m.Purpose.(*requests.Call)
	if !call.GaveUp() || !r.mayOversleep() || r.scenario.Server != scenarios.RedisMachine {
		return
	}
	node := m.Client()
	waiting, onlyWaits := r.waitingThreads(node)
	if !onlyWaits {
		return
	}
	abandoned := r.recorder.abandoned[node]
	if abandoned == nil {
		abandoned = &abandonedAcquires{calls: map[*requests.Call]bool{}}
		r.recorder.abandoned[node] = abandoned
	}
	if waiting == 0 { // or the sender may be a client library's writer, which works for the waiter by now
		abandoned.calls[call] = true
		abandoned.requests++
	}
	switch {
	case abandoned.requests < countedAttempts+fewAttempts*len(abandoned.calls): // they may only be cleaning up
	case abandoned.waiters != len(abandoned.calls):
		abandoned.waiters = len(abandoned.calls)
		node.SetWaiting(waiting + abandoned.waiters)
		if waiting == 0 {
			node.WaiveAttempts(r.scenario.Lease / stepsPerLease)
		}
	default:
		node.Attempted()
	}
}

// waitingThreads counts those of a machine that are in an acquire. onlyWaits is false if it has a hold or another call.
func (r *run) waitingThreads(node *sim.Node) (waiting int, onlyWaits bool) {
	for _, c := range r.clients {
		switch latest := c.calls.Latest(); {
		case c.node != node || c.calls.Dead || latest == nil:
		case c.calls.Holds:
			return 0, false
		case slices.Contains(r.recorder.waiting, c):
			waiting++
		case latest.IsUnderWay():
			return 0, false
		}
	}
	return waiting, true
}
