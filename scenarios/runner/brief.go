package runner

import (
	"slices"
	"sync/atomic"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
)

// calmTurns is how many holds each client of a brief run has after the last fault. The second meets whatever the
// first has left, and the recovery check follows.
const calmTurns = 2

// turns counts the outermost holds of a client. Only the engine writes it.
type turns struct {
	all, calm int64
	dismissed atomic.Bool // the client begins no further round
}

// mayBeBrief leaves out the scenarios that measure a lock, and enumerated cases, which must follow their base runs.
func (c *testCase) mayBeBrief() bool {
	s := c.setup.Scenario
	return c.policy.abridges && c.setup.Oversleep.After > 0 && s.Warning == "" && c.rules.oversleeps &&
		s.Cases != scenarios.Enumerated
}

// countTurn dismisses the clients of a brief run once all have had the lock after the last fault. A client that cannot
// get it keeps the others going, so liveness is checked as in any run.
func (r *run) countTurn(c *client) {
	if !r.setup.Oversleep.Brief || len(r.setup.Plan) == 0 { // without faults, the length is what a scenario tests
		return
	}
	calmFrom := r.settling.lastEnd
	if !r.entry.Guarantees.Renewed { // it has no renewer that could outlive a fault by a lease
		calmFrom -= r.scenario.Lease
	}
	if c.turns.all++; r.world.Now() >= calmFrom {
		c.turns.calm++
	}
	needsRivals := func(c *client) bool { return c.isRunning() && (c.program.Rounds > 0 || c.turns.calm == 0) }
	if slices.ContainsFunc(r.clients, needsRivals) || r.awaitsFault() {
		return
	}
	for _, c := range r.clients {
		if c.turns.calm >= calmTurns {
			r.settling.cutShort = true
			c.turns.dismissed.Store(true)
		}
	}
}

// recallClients starts the count again, after a fault.
func (r *run) recallClients() {
	for _, c := range r.clients {
		c.turns.calm = 0
		c.turns.dismissed.Store(false)
	}
}

func (c *client) isRunning() bool { return !c.finished && !c.calls.Dead }

// awaitsFault reports whether a planned fault is still likely to be injected. Many wait for a request that the lock
// never sends, which shows once their client has had more turns than the trigger counts.
func (r *run) awaitsFault() bool {
	now := r.world.Now()
	pending := func(t faults.Trigger) bool {
		return now <= t.At || slices.ContainsFunc(r.clients, func(c *client) bool {
			named := t.Node == "" || t.Node.IsRole() || string(t.Node) == c.node.Name()
			return named && c.isRunning() && c.turns.all <= t.Nth+calmTurns
		})
	}
	for i, strikes := range r.injector.Strikes() {
		if strikes == 0 && now < r.scenario.Heal && slices.ContainsFunc(r.setup.Plan[i].When, pending) {
			return true
		}
	}
	return false
}
