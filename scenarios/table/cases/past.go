package cases

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/scenarios/table/moment"
	"github.com/picklock-dev/picklock/sim"
)

// past is what the clients of a drawn case have done before it. The zero value stands for three processes that have
// just started.
type past struct {
	// age is the time since each running client had a first turn; 0 if none had.
	age span
	// idleConnections are in the pool of each go-redis client.
	idleConnections int
	// lateStart says that the process of c3 starts only after the fault.
	lateStart bool
	// arrivalPercent is when that process first asks for the lock, measured in the length of the fault.
	arrivalPercent span
}

const pastSuffix = "-past"

// drawPast has a stream of its own, so that the number keeps its workload in a name without pastSuffix.
func drawPast(number uint64) (p past) {
	g := generator{sim.NewStream(number, "past")}
	if g.Chance(2, 3) {
		p.age = g.uniform(oneLease/2, 3*oneLease)
	}
	if g.Chance(2, 3) {
		p.idleConnections = int(g.Between(2, 4))
	}
	p.lateStart, p.arrivalPercent = g.Chance(2, 3), g.uniform(0, 200)
	return p
}

// canHavePast is false for a form without a moment, since nothing says when its fault is, and for one that starts a
// process by itself.
func (f *form) canHavePast() bool {
	return f.hasMoments() && !slices.ContainsFunc(slices.Concat(f.stage, f.faults), func(fault string) bool {
		return strings.Contains(strings.ToLower(fault), "crash c3")
	})
}

// faults start c3 at the moment of the fault. It connects after that.
func (p past) faults(s *situation, m moment.Moment) []string {
	if !p.lateStart {
		return nil
	}
	m.Everywhere = false // a process starts only once
	return []string{"crash c3 at start", s.place("restart c3 as new "+anyMoment, m)}
}
