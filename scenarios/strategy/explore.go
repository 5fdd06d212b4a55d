package strategy

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/sim"
)

// Explorer enumerates the fault plans and message schedules of a small scenario, depth first. Each run starts from
// the beginning and repeats the previous run's choices up to the last one with an untried alternative. A run that
// reaches a visited state is abandoned. The Memory defines states, and Walk tests that definition.
type Explorer struct {
	path    []choice // of the current run
	at      int      // position in path
	begun   bool
	givenUp bool
	spent   int               // deviations of the current run
	visited map[uint64]int    // by state: the fewest deviations with which it was reached
	leads   map[uint64]uint64 // the state that follows a step, which is a state and a choice
	step    uint64            // the latest one; 0 = none yet
	walk    *sim.Stream       // not nil during a random walk
	walked  map[uint64]bool   // the states that walks have reached
	sample  map[uint64]bool   // the states that walks reached before the search began
	covered int               // of the sample

	Runs int // including abandoned ones
	// Met counts the distinct states that random walks reached after the search. Unknown counts the visits that contradict
	// the search: the state was not visited, or the same step had led elsewhere.
	Met, Unknown int
	// Narrowed says that only the smallest value of some range was tried.
	Narrowed bool
	// Unfinished says that a workload was still running when faults ended.
	Unfinished bool
	// Bound limits a run's deviations, which are choices other than the first; negative = no limit. Cut says that the
	// limit excluded a run.
	Bound int
	Cut   bool
	// Properties are the properties to check; nil = all.
	Properties []checker.Property
}

type choice struct {
	taken, ways int
	state       uint64
}

// NewExplorer returns an explorer without a bound.
func NewExplorer() *Explorer {
	return &Explorer{
		Bound: -1, visited: map[uint64]int{}, leads: map[uint64]uint64{}, walked: map[uint64]bool{},
		sample: map[uint64]bool{},
	}
}

// States returns the number of visited states.
func (e *Explorer) States() int { return len(e.visited) }

// Coverage estimates the progress of the search: of the states that walks reached before it began, how many it has
// visited. The size of the whole is not known before the end.
func (e *Explorer) Coverage() (visited, sampled int) { return e.covered, len(e.sample) }

// Next prepares the next run. It returns false when none is left.
func (e *Explorer) Next() bool {
	if e.begun && !e.advance() {
		return false
	}
	e.begun, e.walk = true, nil
	e.at, e.step, e.spent, e.givenUp = 0, 0, 0, false
	e.Runs++
	return true
}

// Walk makes the next run a random one that is never abandoned. After Next has returned false it tests the search.
// Before the first Next it samples states for Coverage.
func (e *Explorer) Walk(seed uint64) {
	e.walk, e.at, e.step, e.givenUp = sim.NewStream(seed, "strategy/walk"), 0, 0, false
}

// advance backtracks to the last choice with an untried alternative.
func (e *Explorer) advance() bool {
	for len(e.path) > 0 {
		last := &e.path[len(e.path)-1]
		if last.taken+1 < last.ways {
			last.taken++
			return true
		}
		e.path = e.path[:len(e.path)-1]
	}
	return false
}

// choose picks one of several alternatives. A nil state marks a choice of the fault plan, made before the run.
func (e *Explorer) choose(ways int, state func() uint64) int {
	if ways < 2 || e.givenUp {
		return 0
	}
	here := uint64(0)
	switch {
	case e.walk == nil && e.at < len(e.path):
		here = e.path[e.at].state
	case state != nil:
		if here = state(); !e.come(here) {
			e.givenUp = true
			return 0
		}
	}
	taken := 0
	if e.walk != nil {
		taken = int(e.walk.Between(0, int64(ways)-1))
	} else {
		if e.at == len(e.path) {
			if state != nil && e.spent == e.Bound {
				ways, e.Cut = 1, true
			}
			e.path = append(e.path, choice{ways: ways, state: here})
		}
		taken = e.path[e.at].taken
		e.at++
		if state != nil && taken > 0 && e.Bound >= 0 {
			e.spent++
		}
	}
	if here != 0 {
		e.step = sim.Mix(here, uint64(taken), 0)
	}
	return taken
}

// come records that the latest step reached a state, and reports whether the run should continue.
func (e *Explorer) come(state uint64) bool {
	before, stepped := e.leads[e.step]
	spent, known := e.visited[state]
	if e.walk != nil && !e.begun {
		e.sample[state] = true
		return true
	} else if e.walk != nil {
		e.walked[state] = true
		e.Met = len(e.walked)
		if !known || stepped && before != state {
			e.Unknown++
		}
		return true
	}
	if e.step != 0 {
		e.leads[e.step] = state
	}
	if known && spent <= e.spent {
		return false
	}
	if !known && e.sample[state] {
		e.covered++
	}
	e.visited[state] = e.spent
	return true
}

// widest is the size of the largest range that is enumerated.
const widest = 64

// Between enumerates a range, as the stream from which a fault plan is drawn. A wide range yields its lower end.
func (e *Explorer) Between(low, high int64) int64 {
	if high-low >= widest {
		e.Narrowed = true
		return low
	}
	return low + int64(e.choose(int(high-low)+1, nil))
}

// Memory defines which states of a run are equivalent.
type Memory interface {
	// Sent is called when a message is sent. It returns hashes of its content and of its timestamps relative to now.
	Sent(m *sim.Message) (says, times uint64)
	// Handed is called when a message is delivered.
	Handed(m *sim.Message, says uint64)
	// State hashes the state of all machines, with times relative to now.
	State() uint64
}

// explored is an Explorer's data about a message in flight.
type explored struct {
	says, times uint64 // from Memory.Sent
	waits       int    // 1 + the receiver's deliveries when the message yielded; 0 = it has not
}

// chooser decides among the alternatives of a run.
type chooser interface {
	choose(ways int, state func() uint64) int
	// narrow notes that a range was not enumerated.
	narrow()
	abandoned() bool
}

func (e *Explorer) narrow()         { e.Narrowed = true }
func (e *Explorer) abandoned() bool { return e.givenUp }

// search is the common part of an Explorer's policies.
type search struct {
	explorer chooser
	memory   Memory
}

func (p *search) span(_ *Schedule, pause *pause) time.Duration {
	if pause.allowed.Min < pause.allowed.Max {
		p.explorer.narrow()
	}
	return pause.allowed.Min
}

func (p *search) stopped() bool { return p.explorer.abandoned() }

func (p *search) sent(_ *Schedule, f *flight) { f.says, f.times = p.memory.Sent(f.message) }

// GivenUp reports whether an Explorer has abandoned the run. The receiver may be nil.
func (s *Schedule) GivenUp() bool {
	if s == nil {
		return false
	}
	p, is := s.policy.(interface{ stopped() bool })
	return is && p.stopped()
}

// onTheWay returns the messages in flight, in order of departure.
func (s *Schedule) onTheWay() []*flight {
	s.flights = slices.DeleteFunc(s.flights, func(f *flight) bool { return f.message.Over() })
	return s.flights
}
