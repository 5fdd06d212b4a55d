package runner

import (
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// punctualDials is how many dials in a row a machine makes on time. At one every two seconds, that is five minutes.
const punctualDials = 150

// followRedials lets the machine of a job oversleep while it has no call, and its client keeps dialing a server that it
// cannot reach. Some clients do that every few seconds, and an outage lasts longer than a lease.
func (r *run) followRedials(node *sim.Node) {
	if !r.entry.Guarantees.IsJob() || !r.mayOversleep() {
		return
	}
	if r.dials == nil {
		r.dials = map[*sim.Node]int{}
	}
	r.dials[node]++
	if r.dials[node] <= punctualDials || node.IsWaiting() {
		return
	}
	if _, isIdle := r.waitingThreads(node); isIdle {
		node.SetWaiting(1)
		node.WaiveAttempts(r.scenario.Lease / stepsPerLease)
	}
}

// endRedials is told of each reply.
func (r *run) endRedials(reply *sim.Message) {
	if r.dials == nil || reply.Server().Name() == scenarios.StoreMachine {
		return
	}
	node := reply.Client()
	if r.dials[node] > punctualDials {
		r.recorder.tellWaiting(node)
	}
	delete(r.dials, node)
}
