package strategy

import (
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// Leases returns the current run's schedule for time-based locks, with clocks that tick in milliseconds. A message
// takes each whole number of milliseconds that its link allows, and arrives in each order relative to its receiver's
// other events of that millisecond. Events on different machines commute, since a message takes at least one tick.
func (e *Explorer) Leases(m Memory) *Schedule {
	return newSchedule(&leases{search: search{e, m}, came: map[string]int{}})
}

type leases struct {
	search
	came map[string]int // deliveries by machine
}

const (
	departs = iota + 1
	arrives
)

func (p *leases) depart(s *Schedule, f *flight) time.Duration {
	p.sent(s, f)
	fewest, most := f.allowed.Min/tick, f.allowed.Max/tick
	if f.address.what == "end" || f.address.what == "reset" {
		most = fewest // nothing waits for it
	}
	f.ready = f.sent
	takes := p.explorer.choose(int(most-fewest)+1, func() uint64 { return p.state(s, f, departs) })
	return f.sent/tick*tick + (fewest+time.Duration(takes))*tick - f.sent
}

// aside is how long a message yields to another event: longer than the engine needs to order one instant.
const aside = 20 * time.Microsecond

func (p *leases) arrive(s *Schedule, f *flight) time.Duration {
	to := f.address.to
	if next, rival := p.rival(s, f); rival {
		if !p.waits(f) && p.explorer.choose(2, func() uint64 { return p.state(s, f, arrives) }) == 1 {
			f.waits = p.came[to] + 1
		}
		if p.waits(f) {
			return next + aside
		}
	}
	p.came[to]++
	p.memory.Handed(f.message, f.says)
	return 0
}

// waits reports whether a message has yielded and its receiver has had no delivery since.
func (p *leases) waits(f *flight) bool { return f.waits == p.came[f.address.to]+1 }

// rival returns the time of the receiver's next other event in this millisecond.
func (p *leases) rival(s *Schedule, f *flight) (time.Duration, bool) {
	now := s.world.Now()
	end := now/tick*tick + tick
	next := end
	for _, o := range s.onTheWay() {
		if o.address.to == f.address.to && o.message.Conn() != f.message.Conn() && !p.waits(o) {
			next = min(next, max(o.due(s), now))
		}
	}
	if node := f.message.To(); node == f.message.Client() {
		for _, at := range node.Timers() {
			next = min(next, at)
		}
	}
	return next, next < end
}

// due returns when a message can be delivered, including delays added by faults.
func (f *flight) due(s *Schedule) time.Duration {
	return f.ready + s.world.Now() - f.sent - f.message.Travelled()
}

func (p *leases) state(s *Schedule, asked *flight, moment uint64) uint64 {
	now := s.world.Now() / tick
	sum := uint64(0)
	for _, f := range s.onTheWay() {
		if f == asked {
			continue
		}
		waits := uint64(0)
		if p.waits(f) {
			waits = 1
		}
		sum += sim.Mix(sim.Mix(f.says, f.times, waits), uint64(f.due(s)/tick-now), uint64(now-f.sent/tick))
	}
	says := sim.Mix(asked.says, asked.times, moment)
	return sim.Mix(sim.Mix(p.memory.State(), says, uint64(now-asked.sent/tick)), sum, 0)
}
