package observer

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/faults/faultkind"
	"github.com/picklock-dev/picklock/sim"
)

// This file finds the faults that hit each request. The simulator says what has happened to a message, such as that its
// link is cut, and the faults of that kind that are in force there are the culprits.

// strike is an injected fault.
type strike struct {
	faults.Fault

	place   int   // in the plan
	index   int64 // in the history
	at      time.Duration
	machine string
	deposed string // the primary that a failover has replaced
	spent   bool   // the script that it has failed is recorded
}

// Struck is told of a fault after it has been added to the history, and before its effect.
func (o *Observer) Struck(place int, fault faults.Fault, machine string) {
	if !o.active() || o.position() == 0 || o.history.Events[o.position()-1].F != history.FaultApplied {
		return
	}
	s := strike{Fault: fault, place: place, index: o.position(), at: o.world.Now(), machine: machine}
	o.strikes = append(o.strikes, s)
	for _, c := range o.conns { // order-free: each connection is looked at by itself
		switch {
		case s.stops(c.client), s.stops(c.server) && c.granted,
			s.Kind == faults.Cut && !s.Silent && (s.covers(c.client, c.server) || s.covers(c.server, c.client)):
			c.end(s.index)
		case s.Kind == faults.ExpireSession && c.client == machine && c.granted:
			c.doom(s.index)
		case s.Kind == faults.FailOver && c.granted:
			if _, ensemble := o.servers[c.server].(*zooKeeperServer); ensemble {
				c.doom(s.index)
			}
		}
	}
}

// Hit is told which message the fault at a place of the plan has lost or delayed.
func (o *Observer) Hit(place int, m *sim.Message) {
	if !o.active() || o.conns[m.Conn()] == nil {
		return
	}
	if s := o.latest(func(s *strike) bool { return s.place == place }); s != nil {
		c := o.conns[m.Conn()]
		c.flight(m).faults = union(c.flight(m).faults, s.index)
		if faultkind.Of(s.Kind).Has(faultkind.BreaksConnection) {
			c.brokenBy = cmp.Or(c.brokenBy, s.index)
		}
	}
}

// FailOver is told when a replica takes the place of a Redis server's primary.
func (o *Observer) FailOver(server, from, to string) {
	if !o.active() {
		return
	}
	s := o.latest(func(s *strike) bool { return s.Kind == faults.FailOver && s.machine == server })
	if s == nil {
		return
	}
	s.deposed = from
	o.failovers = append(o.failovers, evidence.Failover{Time: o.world.Now(), From: from, To: to, Fault: s.index})
	for _, c := range o.conns { // order-free: each connection is looked at by itself
		if c.server == from {
			c.doom(s.index)
		}
	}
}

// stops reports whether the fault ends the process of a machine.
func (s *strike) stops(machine string) bool {
	return s.machine == machine && faultkind.Of(s.Kind).Has(faultkind.StopsMachine|faultkind.Restarts)
}

// covers reports whether the fault is one of this direction of a link.
func (s *strike) covers(from, to string) bool {
	a, b := string(s.Link.From), string(s.Link.To)
	return a == from && b == to || s.Link.Both && a == to && b == from
}

// end notes that a fault ends the connection, which cuts off the requests that the server has not answered.
func (c *conn) end(fault int64) {
	if c.brokenBy = cmp.Or(c.brokenBy, fault); c.closed || c.brokenBy != fault {
		return
	}
	for _, e := range slices.Concat(c.pending, c.due) {
		e.Faults = union(e.Faults, fault)
	}
}

// doom notes the fault for which the server closes the connection. It may have done so just now.
func (c *conn) doom(fault int64) {
	if c.doomedBy = cmp.Or(c.doomedBy, fault); c.hungUp && !c.failed {
		c.end(fault)
	}
}

// culprits are the faults behind a message's fate.
func (o *Observer) culprits(fate sim.Fate, c *conn, f *flight, m *sim.Message) []int64 {
	from, to := m.From().Name(), m.To().Name()
	switch fate {
	case sim.FateSenderPaused:
		return o.inForce(faults.Pause, func(s *strike) bool { return s.machine == from })
	case sim.FateReceiverPaused:
		return o.inForce(faults.Pause, func(s *strike) bool { return s.machine == to })
	case sim.FateSlowed:
		return o.inForce(faults.Slow, func(s *strike) bool { return s.covers(from, to) })
	case sim.FateCut:
		return o.inForce(faults.Cut, func(s *strike) bool { return s.covers(from, to) })
	case sim.FatePacketLost:
		return o.inForce(faults.Drop, func(s *strike) bool { return s.Link == faults.Link{} || s.covers(from, to) })
	case sim.FateBehind:
		return cmp.Or(f.ahead, f).faults
	}
	if !c.granted && m.Server().Crashed() {
		if s := o.latest(func(s *strike) bool { return s.stops(c.server) }); s != nil {
			return []int64{s.index}
		}
	}
	if c.closed && m.Reply { // nobody was waiting for it any more
		return nil
	}
	return []int64{c.brokenBy}
}

// blameRefusal adds the faults for which a Redis server has answered a request, or a part of it, with an error.
func (o *Observer) blameRefusal(server string, e *entry) {
	for _, command := range append([]evidence.Command{e.Command}, e.Nested...) {
		for i := range o.strikes {
			s := &o.strikes[i]
			if s.machine == server && o.lasts(s) && slices.Contains(faultkind.Of(s.Kind).Errors, command.Error) {
				e.Faults = union(e.Faults, s.index)
			}
		}
		if command.Error == "READONLY" {
			if s := o.latest(func(s *strike) bool { return s.deposed == server }); s != nil {
				e.Faults = union(e.Faults, s.index)
			}
		}
	}
	// This fault is injected while its script runs.
	if s := o.latest(func(s *strike) bool { return s.Kind == faults.FailScript && !s.spent }); s != nil {
		s.spent, e.Faults = true, union(e.Faults, s.index)
	}
}

// inForce lists the faults of a kind that match and have not run out.
func (o *Observer) inForce(kind faults.Kind, match func(*strike) bool) (indices []int64) {
	for i := range o.strikes {
		if s := &o.strikes[i]; s.Kind == kind && o.lasts(s) && match(s) {
			indices = append(indices, s.index)
		}
	}
	return indices
}

func (o *Observer) lasts(s *strike) bool { return s.LastsWholeRun() || o.world.Now() <= s.at+s.For }

func (o *Observer) latest(match func(*strike) bool) *strike {
	for i := len(o.strikes) - 1; i >= 0; i-- {
		if match(&o.strikes[i]) {
			return &o.strikes[i]
		}
	}
	return nil
}

// union adds indices other than 0 to a sorted set, which it does not change in place.
func union(set []int64, more ...int64) []int64 {
	for _, index := range more {
		if at, found := slices.BinarySearch(set, index); !found && index != 0 {
			set = slices.Insert(slices.Clip(set), at, index)
		}
	}
	return set
}
