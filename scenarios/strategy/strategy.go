package strategy

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// The strategies of a hunt.
const (
	// Uniform lets every message take what its link's stream gives.
	Uniform = "uniform"
	// Swarm is uniform, with a plan of which each seed switches some kinds of faults off.
	Swarm = "swarm"
	// PCT schedules by priorities.
	PCT = "pct"
	// Deadline steers requests to known deadlines, and in between what another client reads and writes.
	Deadline = "deadline"
)

// Mixed stands for all strategies of the Portfolio: the seed's number selects one.
const Mixed = "mixed"

// ForSeed resolves Mixed, and returns any other name as it is.
func ForSeed(name string, seed uint64) string {
	if name != Mixed {
		return name
	}
	all := Portfolio()
	return all[(seed-1)%uint64(len(all))]
}

// Names lists the strategies that seeds can be run with.
func Names() []string { return []string{Uniform, Swarm, PCT, Deadline} }

// Portfolio is what a hunt uses by default: one seed after the other with the next of these.
func Portfolio() []string { return []string{Uniform, Deadline, PCT, Swarm} }

// Check reports a name that is no strategy for seeds.
func Check(name string) error {
	if name != Mixed && !slices.Contains(Names(), name) {
		return fmt.Errorf("strategy %q: want one of %s, %s", name, strings.Join(Names(), ", "), Mixed)
	}
	return nil
}

// New returns the schedule of a strategy for one seed; nil where messages take what is drawn. The name is one of Names.
func New(name string, seed uint64) *Schedule {
	switch name {
	case PCT:
		return newSchedule(newPCT(seed))
	case Deadline:
		return newSchedule(newDeadline(seed))
	default:
		return nil
	}
}

// changePoints is how often a pct schedule lowers a priority: the depth of the bugs that it is good at, less one.
const changePoints = 3

// pct schedules by priorities (Burckhardt, Kothari, Musuvathi, Nagarakatte: A Randomized Scheduler with Probabilistic
// Guarantees of Finding Bugs, ASPLOS 2010). What the paper calls a thread is a client machine here, and a step is a
// message that it sends or is sent: those of a client with a higher priority are quick, those of a lower one wait, as
// long as the network lets them, until nothing of a higher one is on its way to or from the same server. At a few
// points, drawn over the length of the run, the client whose turn it is falls below all others.
type pct struct {
	source   uint64
	stream   *sim.Stream
	priority map[string]int64
	lowest   int64
	steps    int64
	changes  []int64
}

func newPCT(seed uint64) *pct {
	p := &pct{source: seed, stream: sim.NewStream(seed, "strategy/pct"), priority: map[string]int64{}}
	// The length of a run is not known: it is drawn too, each power of two with the same chance.
	length := int64(16) << p.stream.Between(0, 7)
	for range changePoints {
		p.changes = append(p.changes, p.stream.Between(1, length))
	}
	return p
}

func (p *pct) seed() uint64 { return p.source }

// of is the priority of a client; it is drawn when the client is seen first.
func (p *pct) of(client string) int64 {
	priority, known := p.priority[client]
	if !known {
		priority = p.stream.Between(1, 1<<40)
		p.priority[client] = priority
	}
	return priority
}

func (p *pct) depart(_ *Schedule, f *flight) time.Duration {
	p.steps++
	mine := p.of(f.client)
	for _, at := range p.changes {
		if at == p.steps {
			p.lowest--
			p.priority[f.client], mine = p.lowest, p.lowest
		}
	}
	return f.allowed.Min + time.Duration(p.above(mine))*(f.drawn-f.allowed.Min)/time.Duration(len(p.priority))
}

// above counts the clients with a higher priority.
func (p *pct) above(priority int64) int {
	n := 0
	for _, other := range p.priority { // order-free: only counted
		if other > priority {
			n++
		}
	}
	return n
}

func (p *pct) arrive(s *Schedule, f *flight) time.Duration {
	mine, until := p.of(f.client), time.Duration(0)
	for _, other := range s.flights {
		if other.client != f.client && other.ready >= s.world.Now() && other.ready < f.by && p.of(other.client) > mine {
			until = max(until, other.ready+1)
		}
	}
	return min(until, f.by)
}

func (p *pct) span(_ *Schedule, pause *pause) time.Duration { return pause.drawn }

// deadline steers to where locks break: requests land a tick before, at and after a known deadline, and inside of
// what another client reads first and writes then. Programs that may wait for a span end it where their next request
// meets a deadline. What cannot be steered is as the seed draws it.
type deadline struct {
	source uint64
	stream *sim.Stream
	last   map[string]string // by client: the command of its last request
	held   map[string]held   // by client: the request that rests on what it has read
}

// held is a request that is kept on its way so that others get in before it.
type held struct {
	server string
	until  time.Duration
}

func newDeadline(seed uint64) *deadline {
	return &deadline{
		source: seed, stream: sim.NewStream(seed, "strategy/deadline"), last: map[string]string{}, held: map[string]held{},
	}
}

func (p *deadline) seed() uint64 { return p.source }

// reach is by how much a request may miss a deadline that lies outside of its range and still be sent as near as it
// gets.
const reach = tick

func (p *deadline) depart(s *Schedule, f *flight) time.Duration {
	if f.message.Reply || f.message.Number == 0 {
		return f.drawn
	}
	before := p.last[f.client]
	p.last[f.client] = f.address.what
	aimed, steers := p.aim(s, f)
	switch {
	case steers:
		return aimed
	case reads(before):
		return p.hold(f)
	case p.invades(f) && p.stream.Chance(3, 4):
		return f.allowed.Min
	}
	return f.drawn
}

// aim picks a latency with which the request lands at a deadline.
func (p *deadline) aim(s *Schedule, f *flight) (time.Duration, bool) {
	first, last := f.sent+f.allowed.Min, f.sent+f.allowed.Max
	known := s.marks.within(first-reach, last+reach)
	if len(known) == 0 || !p.stream.Chance(3, 4) {
		return 0, false
	}
	at := known[p.stream.Between(0, int64(len(known)-1))] + time.Duration(p.stream.Between(-1, 1))*tick
	if at < first {
		// It comes too late for that: then as late as it gets, so that what others send at the deadline comes first.
		return f.allowed.Max, p.stream.Chance(1, 2)
	}
	return min(at, last) - f.sent, true
}

// hold is the latency of a request that rests on what was read before: long, so that others get in between, or as
// drawn.
func (p *deadline) hold(f *flight) time.Duration {
	if !p.stream.Chance(1, 2) {
		return f.drawn
	}
	p.held[f.client] = held{f.address.to, f.sent + f.allowed.Max}
	return f.allowed.Max
}

// invades reports whether another client has a window open that a quick request gets into.
func (p *deadline) invades(f *flight) bool {
	for client, h := range p.held { // order-free: any one will do
		if client != f.client && h.server == f.address.to && f.sent+f.allowed.Min < h.until {
			return true
		}
	}
	return false
}

func (p *deadline) arrive(*Schedule, *flight) time.Duration { return 0 }

// span ends a wait so that a request sent right after it can land at a deadline, or meets those of others. It is
// decided once: as soon as there is a deadline in reach, or else at the start.
func (p *deadline) span(s *Schedule, pause *pause) time.Duration {
	if pause.settled {
		return pause.takes
	}
	first, last := pause.began+max(pause.allowed.Min, pause.elapsed), pause.began+pause.allowed.Max
	known := s.marks.within(first, last+reach)
	stream := pause.thread.stream
	at := pause.began + pause.drawn
	switch {
	case len(known) > 0 && stream.Chance(3, 4):
		at = known[stream.Between(0, int64(len(known)-1))] + miss(stream)
	case len(known) == 0 && (pause.elapsed > pause.allowed.Min || !stream.Chance(1, 4)):
		return pause.drawn // there may be a deadline later
	default:
		at = p.meeting(at, pause.allowed) + miss(stream)
	}
	pause.settled, pause.takes = true, min(max(at, first), last)-pause.began
	return pause.takes
}

// meeting is the time near another at which programs that wait for spans of the same range meet: one in each cell of a
// grid, the same for all of them.
func (p *deadline) meeting(near time.Duration, allowed sim.Range) time.Duration {
	cell := tick
	for 4*cell <= allowed.Max-allowed.Min {
		cell *= 2
	}
	number := near / cell
	within := sim.Mix(p.source, uint64(number), uint64(cell)) % uint64(cell)
	return number*cell + time.Duration(within)
}

// miss is by how much a program's wait misses the deadline that it is steered to: mostly a little, as far as its first
// request can make good; sometimes more, since it may be a later one that matters, or one of another client.
func miss(stream *sim.Stream) time.Duration {
	const doublings = 6
	most := int64(tick) << stream.Between(0, doublings)
	return time.Duration(stream.Between(-most, most))
}
