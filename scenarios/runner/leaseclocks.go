package runner

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// leaseClocks records the clocks on which leases pass. It is empty if they all run right.
type leaseClocks []*leaseClock

type leaseClock struct {
	history.Clock

	node *sim.Node
}

// followLeaseClocks takes the first readings, if a fault or a coarse tick can make the clock of a server wrong.
func (r *run) followLeaseClocks() {
	s := r.scenario
	changesClock := func(f faults.Fault) bool { return history.FaultKind(f.Kind.String()).SetsClock() }
	if s.Tick == 0 && !slices.ContainsFunc(r.setup.Plan, changesClock) {
		return
	}
	machines := s.ServerMachines()
	if s.Server == scenarios.ZooKeeperMachine {
		machines = s.Ensemble() // any of them can be the leader
	}
	if r.entry.TimeServer && s.TimeServer {
		machines = nil // another lock can ask for the time and still rely on a TTL
	}
	if s.TimeServer {
		machines = append(machines, scenarios.TimeServerMachine)
	}
	for _, machine := range machines {
		c := &leaseClock{node: r.world.Node(machine)}
		if s.Servers > 1 && machine != scenarios.TimeServerMachine {
			c.Server = machine
		}
		r.leaseClocks = append(r.leaseClocks, c)
		r.readClock(c.node)
	}
}

// readClock takes a reading if the machine judges leases.
func (r *run) readClock(node *sim.Node) {
	for _, c := range r.leaseClocks {
		if c.node != node {
			continue
		}
		c.Readings = append(c.Readings, history.Reading{
			Time: r.world.Now(), Shows: node.SteadyWall().In(time.UTC), Error: node.ClockJitter() + r.scenario.Tick,
		})
	}
}

// promoteClock has leases pass on the clock of a new primary.
func (r *run) promoteClock(former, promoted *sim.Node) {
	r.readClock(former)
	for _, c := range r.leaseClocks {
		if c.node == former {
			c.node = promoted
			r.readClock(promoted)
		}
	}
}

// recordLeaseClocks takes the last readings, and puts all into the history. The clock of the time server counts only
// for a lock that is known to ask it, or was seen to.
func (r *run) recordLeaseClocks() {
	header := &r.recorder.history.Header
	for _, c := range r.leaseClocks {
		if c.node.Name() == scenarios.TimeServerMachine && !r.entry.TimeServer && !r.timeServer.asked {
			continue
		}
		r.readClock(c.node)
		header.Clocks = append(header.Clocks, c.Clock)
	}
	r.leaseClocks = nil
}
