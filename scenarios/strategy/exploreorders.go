package strategy

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// Orders returns the current run's schedule for locks that do not depend on time. Requests reach the server in every
// order, and each client's critical section ends before or after any of them. Replies take the minimum latency: to
// other clients, a late reply looks the same as a late next request.
func (e *Explorer) Orders(m Memory, server string) *Schedule {
	return newSchedule(&orders{search: search{e, m}, server: server})
}

type orders struct {
	search
	server string
	after  time.Duration // when the latest chosen event happened
	next   *flight       // the request chosen to go next
}

const (
	// settles is how long clients need to react to a message, including their retry delays.
	settles = 500 * time.Millisecond
	// Works is the shortest critical section with which Orders can interleave other clients. It must be less than twice
	// as long.
	Works = 10 * time.Minute
)

func (p *orders) depart(s *Schedule, f *flight) time.Duration {
	p.sent(s, f)
	if !p.races(s, f) {
		return f.allowed.Min
	}
	return settles
}

// races reports whether a message's arrival time matters. It does for requests within a session, and for the end of a
// connection while the client is in its critical section.
func (p *orders) races(s *Schedule, f *flight) bool {
	if f.address.to == p.server {
		return f.message.Number > 0 && f.address.what != "CONNECT"
	}
	_, works := goesOn(s, f.message.To())
	return f.address.what == "end" && works
}

// goesOn returns when a client's critical section ends.
func goesOn(s *Schedule, client *sim.Node) (time.Duration, bool) {
	timers := client.Timers()
	if len(timers) == 0 || timers[0] >= s.world.Now()+2*Works {
		return 0, false
	}
	return timers[0], true
}

func (p *orders) arrive(s *Schedule, f *flight) time.Duration {
	now := s.world.Now()
	if p.races(s, f) {
		f.waits = 1
		if decided := p.after + 2*settles; now < decided {
			return decided // by then every reaction to the latest event is pending
		}
		if !slices.Contains(s.onTheWay(), p.next) {
			p.pick(s)
		}
		if p.next != f {
			return max(now, p.after) + aside
		}
		p.after, p.next = now, nil
	}
	p.memory.Handed(f.message, f.says)
	return 0
}

// pick chooses among the pending requests and the earliest end of a critical section.
func (p *orders) pick(s *Schedule) {
	var ready []*flight
	for _, f := range s.onTheWay() {
		if f.waits > 0 {
			ready = append(ready, f)
		}
	}
	slices.SortStableFunc(ready, func(a, b *flight) int {
		return cmp.Or(cmp.Compare(a.client, b.client), cmp.Compare(a.address.from, b.address.from))
	})
	ways, first := len(ready), time.Duration(0)
	for _, node := range s.world.Nodes() {
		if at, works := goesOn(s, node); works && node.Name() != p.server && (first == 0 || at < first) {
			ways, first = len(ready)+1, at
		}
	}
	chosen := p.explorer.choose(ways, func() uint64 {
		state := p.memory.State()
		for _, f := range ready {
			state = sim.Mix(state, f.says, uint64(ways))
		}
		return state
	})
	if p.next = nil; chosen < len(ready) {
		p.next = ready[chosen]
	} else {
		p.after = first
	}
}
