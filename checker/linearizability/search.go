package linearizability

import (
	"math/bits"
	"slices"
)

// The search below decides linearizability exactly, in one pass over the events of one lock.
//
// It keeps the set of configurations in which the lock may be: its state, and which of the operations that are under
// way have taken effect already. A step is put off until a return forces it (a step that need not have happened yet
// can be moved to right before the next return), except for steps that change nothing, which are taken as soon as they
// are legal (taking one early takes nothing away from what may follow). The history is linearizable up to an event
// if and only if a configuration remains. While a lock is owned only its owner's steps can change its state, so few
// configurations come up in practice; where they do not stay few the search says so and gives no answer.

// slots bounds the operations that are under way or of unknown outcome at one time.
const slots = 512

// Why a search gave up.
const (
	tooManyOpen   = "too many operations are pending or of unknown outcome at one time"
	tooManyOrders = "too many orders are possible"
	disagree      = "the search finds no order that fits and Porcupine does: one of them is wrong"
)

// slotSet is a set of slots.
type slotSet [slots / 64]uint64

func (s *slotSet) has(i int) bool { return s[i/64]&(1<<(i%64)) != 0 }
func (s *slotSet) add(i int)      { s[i/64] |= 1 << (i % 64) }

func (s *slotSet) subset(t *slotSet) bool {
	for i := range s {
		if s[i]&^t[i] != 0 {
			return false
		}
	}
	return true
}

// less is what s has and t has not.
func (s slotSet) less(t *slotSet) slotSet {
	for i := range s {
		s[i] &^= t[i]
	}
	return s
}

// all goes through the slots in rising order.
func (s slotSet) all(yield func(int) bool) {
	for i, word := range s {
		for ; word != 0; word &= word - 1 {
			if !yield(64*i + bits.TrailingZeros64(word)) {
				return
			}
		}
	}
}

// configuration is one way in which things may stand.
type configuration struct {
	state State
	done  slotSet // the open steps that have taken effect
}

// search is the state of one pass.
type search struct {
	steps   []Step
	lock    Lock
	budget  int // configurations that may still be looked at
	current []configuration
	before  []configuration // what current was
	queue   []configuration // reused
	slotOf  []int           // per step
	stepIn  [slots]int32
	open    slotSet // those in use
	// Of the open steps, reads change nothing, acquires are successful ones, and optional ones need not take effect any
	// more: their outcome is unknown.
	reads, acquires, optional slotSet
	ends                      []int          // per client: its open steps by which its hold may end
	lapsing                   map[int32]bool // numbers of holds that may end at any time

	anchor  anchor // the latest
	returns int    // since then
}

// mostAtOnce is how many configurations a search looks at while one step is forced.
const mostAtOnce = 4096

// Check decides whether there is an order in which the lock object gives all answers.
func (h *History) Check() Answer {
	original := h
	h = h.WithoutLongWaits()
	s := &search{
		steps: h.Steps, lock: h.Lock, slotOf: make([]int, len(h.Steps)), ends: make([]int, h.clients()),
		lapsing: map[int32]bool{}, current: []configuration{{state: Free}},
		budget: 10_000 * mostAtOnce, // far above what millions of operations take while few orders are possible
		anchor: anchor{None, Free, nil},
	}
	for _, key := range h.moments() {
		now := unpacked(key)
		x := &h.Steps[now.step]
		switch {
		case x.mayLapse():
			s.lapsing[x.Hold] = true
		case !now.returns && !x.lapse():
			if !s.begin(now.step) {
				return Answer{Limit: tooManyOpen}
			}
		default:
			if !s.force(now.step) {
				return Answer{Limit: tooManyOrders}
			}
			if len(s.current) == 0 {
				a := Answer{Result: Illegal, Step: original.Original(x), Window: h.window(s.anchor, x.Return)}
				if a.Window.Porcupine() == Legal {
					return Answer{Limit: disagree}
				}
				for i := range s.before {
					a.States = append(a.States, s.before[i].state)
				}
				return a
			}
			if !x.lapse() {
				s.optional.add(s.slotOf[now.step])
			}
			s.settle()
			if !x.lapse() {
				s.anchored(now.position)
			}
		}
	}
	return Answer{Result: Legal}
}

// begin takes the call of a step. It fails when there are too many.
func (s *search) begin(id int32) bool {
	slot := 0
	for s.open.has(slot) {
		if slot++; slot == slots {
			return false
		}
	}
	s.open.add(slot)
	s.slotOf[id], s.stepIn[slot] = slot, id
	x := &s.steps[id]
	if x.optional() {
		s.optional.add(slot)
	}
	if x.Action == Acquire {
		s.acquires.add(slot)
	}
	if x.ends() {
		s.ends[x.Client]++
	}
	if x.readOnly() {
		s.reads.add(slot)
		for i := range s.current {
			s.readEagerly(&s.current[i])
		}
	}
	return true
}

// settle forgets the steps that need not take effect any more and have in every configuration.
func (s *search) settle() {
	settled := s.optional
	for i := range settled {
		for k := range s.current {
			settled[i] &= s.current[k].done[i]
		}
	}
	for slot := range settled.all {
		if x := &s.steps[s.stepIn[slot]]; x.ends() {
			s.ends[x.Client]--
		}
	}
	for _, set := range []*slotSet{&s.open, &s.reads, &s.acquires, &s.optional} {
		*set = set.less(&settled)
	}
	for i := range s.current {
		s.current[i].done = s.current[i].done.less(&settled)
	}
}

// readEagerly takes all open steps that are legal and change nothing.
func (s *search) readEagerly(c *configuration) {
	for slot := range s.reads.less(&c.done).all {
		if state, legal := s.lock.Take(c.state, &s.steps[s.stepIn[slot]].Operation); legal && state == c.state {
			c.done.add(slot)
		}
	}
}

// force replaces the configurations by all that can be reached from them and in which step id has taken effect. For
// a lapse, which takes effect here and nowhere else, these are all that can be reached, with the lapse taken last.
// It fails when there are too many.
func (s *search) force(id int32) bool {
	lapse, slot := s.steps[id].lapse(), s.slotOf[id]
	reached, queue := s.before[:0], s.queue[:0]
	for _, c := range s.current {
		if !lapse && c.done.has(slot) {
			reached = append(reached, c)
		} else {
			queue = append(queue, c)
		}
	}
	// First in, first out: what has used fewer steps of unknown outcome comes first and makes the others superfluous.
	seen := frontier{}
	for head := 0; head < len(queue); head++ {
		if s.budget--; len(queue) > mostAtOnce || len(reached) > mostAtOnce || s.budget < 0 {
			return false
		}
		c := queue[head]
		s.moves(&c, id, func(d *configuration) {
			s.readEagerly(d)
			if !lapse && d.done.has(slot) {
				reached = append(reached, *d)
			} else if seen.admit(d, &s.optional) {
				queue = append(queue, *d)
			}
		})
		if lapse {
			c.state, _ = s.lock.Take(c.state, &s.steps[id].Operation)
			s.readEagerly(&c)
			reached = append(reached, c)
		}
	}
	s.queue = queue
	if len(reached) > 1 {
		clear(seen)
		reached = slices.DeleteFunc(reached, func(c configuration) bool { return !seen.admit(&c, &s.optional) })
	}
	s.before, s.current = s.current, reached
	return true
}

// frontier remembers which steps of unknown outcome were used to get to a configuration that is otherwise the same.
type frontier map[configuration][]slotSet

// admit adds c, unless one is known that has used no more to get to the same: that one can do all that c can.
func (f frontier) admit(c *configuration, optional *slotSet) bool {
	key := configuration{c.state, c.done.less(optional)}
	for i := range f[key] {
		if f[key][i].subset(&c.done) {
			return false
		}
	}
	f[key] = append(f[key], c.done)
	return true
}

// moves goes through what may happen next in c that can help step id to take effect.
func (s *search) moves(c *configuration, id int32, move func(*configuration)) {
	open := s.open.less(&c.done)
	if target := &s.steps[id]; target.Action != Refuse && len(s.lapsing) == 0 &&
		s.optional == (slotSet{}) && len(target.Owners) == 0 {
		open = open.less(&s.acquires) // as helps says, for all at once
		if !target.lapse() {
			open.add(s.slotOf[id])
		}
	}
	for slot := range open.all {
		x := s.stepIn[slot]
		state, legal := s.lock.Take(c.state, &s.steps[x].Operation)
		if legal && (state != c.state || !s.steps[x].optional()) && s.helps(x, id) {
			d := configuration{state, c.done}
			d.done.add(slot)
			move(&d)
		}
	}
	if s.lapsing[c.state.Hold] {
		move(&configuration{Free, c.done})
	}
}

// helps reports whether step g can be of use for step id. Who acquires a lock with one owner only stands in the way of
// others, unless they wait to be refused, or its hold can end again before that step.
func (s *search) helps(g, id int32) bool {
	x, target := &s.steps[g], &s.steps[id]
	return x.Action != Acquire || x.Client == target.Client || target.Action == Refuse ||
		s.ends[x.Client] > 0 || slices.Contains(target.Owners, x.Client)
}

// moment is one call or return, or a lapse.
type moment struct {
	position int
	step     int32
	returns  bool
}

// packed renders a moment as a number by which moments are sorted: by position, then lapses first, then by step.
func (x moment) packed(lapse bool) uint64 {
	key := uint64(x.position) << 33
	if !lapse {
		key |= 1 << 32
	}
	key |= uint64(x.step) << 1
	if x.returns {
		key |= 1
	}
	return key
}

func unpacked(key uint64) moment {
	return moment{position: int(key >> 33), step: int32(key >> 1 & (1<<31 - 1)), returns: key&1 != 0}
}

// moments lists calls and returns in the order of the history, packed. A lapse at the position of a call or return
// comes first.
func (h *History) moments() []uint64 {
	moments := make([]uint64, 0, 2*len(h.Steps))
	for i := range h.Steps {
		x := &h.Steps[i]
		lapse := x.Action == Expire
		moments = append(moments, moment{x.Call, int32(i), false}.packed(lapse))
		if x.Return != None && !lapse {
			moments = append(moments, moment{x.Return, int32(i), true}.packed(false))
		}
	}
	slices.Sort(moments)
	return moments
}

// clients is one more than the highest number of a client.
func (h *History) clients() int {
	n := int32(Nobody)
	for i := range h.Steps {
		n = max(n, h.Steps[i].Client)
	}
	return int(n) + 1
}
