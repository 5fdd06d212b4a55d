package checker

import (
	"sort"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/linearizability"
)

// phrasing puts what is known of one lock in the words of the lock object.
type phrasing struct {
	tl   *Timeline
	log  *lockLog
	lock linearizability.Lock
	// unseen says that an acquire of unknown outcome has a lease of which nobody knows when it ends.
	unseen    bool
	explained refusals
}

// phrase prepares the words. All locks share explained, see explainedRefusals.
func (tl *Timeline) phrase(log *lockLog, options Options, explained refusals) *phrasing {
	return &phrasing{
		tl: tl, log: log, lock: linearizability.Lock{Exclusive: !options.Guarantees.Reentrant},
		unseen: options.Guarantees.Leased && len(log.facts) == 0, explained: explained,
	}
}

// owners lists those whose hold a lapse may have ended.
func (l *lapse) owners() []int32 {
	owners := make([]int32, len(l.clients))
	for i, c := range l.clients {
		owners[i] = int32(c)
	}
	return owners
}

// says reports whether an operation constrains the lock object. Refusals do not where the lock was waited for until the
// time ran out, or where the record on the server explains them.
func (o *operation) says(explained bool) bool {
	if !o.acquires() {
		return !o.ineffective
	}
	return o.outcome() != history.Fail || o.f() == history.TryAcquire && !o.timed && !explained
}

// operation puts one operation. It is false for what constrains nothing.
func (p *phrasing) operation(id int) (linearizability.Operation, bool) {
	o := &p.tl.operations[id]
	x := linearizability.Operation{Client: int32(o.client), Lenient: o.outcome() == history.Info}
	if !o.says(p.explained.has(id)) {
		return x, false
	}
	switch {
	case o.acquires() && o.outcome() == history.Fail:
		x.Action = linearizability.Refuse
	case o.acquires():
		x.Action = linearizability.Acquire
	case o.outcome() == history.Fail:
		x.Action = linearizability.Deny
	default:
		x.Action = linearizability.Release
		// A release whose hold had ended by itself, or may have been released before, may find the lock held or not.
		if o.outcome() == history.OK && (o.again || o.before == 0 && o.stale > 0) {
			x.Lenient = true
		}
	}
	return x, true
}

// lapseOf puts a lapse.
func (p *phrasing) lapseOf(l *lapse) linearizability.Operation {
	return linearizability.Operation{
		Action: linearizability.Expire, Client: linearizability.Nobody, Lenient: true, Owners: l.owners(),
	}
}

// history is what was asked of the lock object.
func (p *phrasing) history() *linearizability.History {
	h := &linearizability.History{Lock: p.lock}
	h.Steps = make([]linearizability.Step, 0, len(p.log.operations)+len(p.log.lapses)+len(p.log.expiries))
	var stepOf map[int]int // of acquires whose holds may end at any time
	if len(p.log.expiries) > 0 {
		stepOf = make(map[int]int, len(p.log.expiries))
		for _, x := range p.log.expiries {
			stepOf[x.acquire] = none
		}
	}
	for _, id := range p.log.operations {
		x, says := p.operation(id)
		if !says {
			continue
		}
		o := &p.tl.operations[id]
		s := linearizability.Step{Operation: x, ID: id, Call: o.call, Return: o.ret}
		if o.outcome() == history.Info {
			s.Return = linearizability.None
		}
		if _, ends := stepOf[id]; ends {
			stepOf[id] = len(h.Steps)
		}
		h.Steps = append(h.Steps, s)
	}
	p.addLapses(h, stepOf)
	return h
}

// addLapses adds the ends of holds that nobody asked for.
func (p *phrasing) addLapses(h *linearizability.History, stepOf map[int]int) {
	calls := len(h.Steps)
	for i := range p.log.lapses {
		l := &p.log.lapses[i]
		h.Steps = append(h.Steps, linearizability.Step{
			Operation: p.lapseOf(l), ID: none, Call: l.position, Return: l.position,
		})
	}
	mayLapse := func(of, position int) {
		hold := int32(of) + 1
		h.Steps[of].Hold = hold
		end := linearizability.Operation{
			Action: linearizability.Expire, Client: h.Steps[of].Client, Lenient: true, Hold: hold,
		}
		h.Steps = append(h.Steps, linearizability.Step{
			Operation: end, ID: none, Call: position, Return: linearizability.None,
		})
	}
	for _, x := range p.log.expiries {
		if of := stepOf[x.acquire]; of != none {
			mayLapse(of, x.position)
		}
	}
	for of := range calls {
		if s := &h.Steps[of]; p.unseen && s.Action == linearizability.Acquire && s.Lenient {
			mayLapse(of, s.Call)
		}
	}
}

// refusals is a set of operations; nil is empty.
type refusals []bool

func (r refusals) has(operation int) bool { return r != nil && r[operation] }

// explainedRefusals finds the refused tries for which the record on the server is explanation enough: it named
// another at some time between call and return, or the client itself had set it for a moment and took it back. Nor does
// a refusal say anything where two calls may have split the servers. The lock object knows nothing of all that.
func (tl *Timeline) explainedRefusals() refusals {
	var explained refusals
	for _, log := range tl.locks {
		if len(log.facts) == 0 && !log.spread {
			continue
		}
		if explained == nil {
			explained = make(refusals, len(tl.operations))
		}
		next := 0 // the first fact after the call
		for _, id := range log.operations {
			o := &tl.operations[id]
			for next < len(log.facts) && log.facts[next] < o.call {
				next++
			}
			if o.f() == history.TryAcquire && o.outcome() == history.Fail {
				explained[id] = tl.explains(log, next, o) || tl.split(log, o)
			}
		}
	}
	return explained
}

// explains reports whether the record explains a refusal; next is the first fact after its call.
func (tl *Timeline) explains(log *lockLog, next int, o *operation) bool {
	if next > 0 {
		if before := log.facts[next-1]; tl.Events[before].F == history.RecordSet && tl.causeOf(before) != o.client {
			return true
		}
	}
	// A record of another, or one that it caused itself: either explains. So does one that was removed here.
	return next < len(log.facts) && log.facts[next] < o.ret
}

// replay is what came out when the requests on one lock were replayed in the order in which its server executed them.
//
// That order is usually a linearization, and it tells which requests of unknown outcome took effect. So
// there is nothing to search for, however much was lost. Where it does not fit, another order still may.
type replay struct {
	usable  bool // the place of every answer in the order is on record
	failing int  // the operation that the lock object would not have answered so, none if there is none
	state   linearizability.State
	at      int   // where the server executed it
	since   []int // positions that show how the present holder got it
}

// witness replays the requests on one lock. Every answer that says something must have one place in the order, between
// its call and its return; of calls without an answer those count that have a place and were decided with OK.
func (p *phrasing) witness() replay {
	if !p.placed() {
		return replay{}
	}
	tl := p.tl
	r := replay{usable: true, failing: none, state: linearizability.Free}
	var x linearizability.Operation // here, so that it takes room once
	lapse, fact, recorded := 0, 0, false
	for _, i := range p.log.served {
		for ; lapse < len(p.log.lapses) && p.log.lapses[lapse].position < i; lapse++ {
			x = p.lapseOf(&p.log.lapses[lapse])
			r.state, _ = p.lock.Take(r.state, &x)
		}
		for ; fact < len(p.log.facts) && p.log.facts[fact] < i; fact++ {
			recorded = tl.Events[p.log.facts[fact]].F == history.RecordSet
		}
		id := tl.operationAt(i)
		var says bool
		if x, says = p.operation(id); !says || x.Action == linearizability.Refuse && recorded {
			continue
		}
		o := &tl.operations[id]
		if o.outcome() == history.Info {
			if tl.Events[i].Type != history.OK {
				continue
			}
			x.Lenient = o.again || tl.clearsAway(o, i)
		}
		if x.Action == linearizability.Deny && tl.Events[i].Type == history.OK && tl.clearsAway(o, i) {
			x.Action, x.Lenient = linearizability.Release, true // of what the server may have had of it still
		}
		next, legal := p.lock.Take(r.state, &x)
		if !legal {
			if o.outcome() == history.Info {
				return replay{} // nobody was told, so nobody was told wrong: what the answers say of it is for the other rungs
			}
			r.failing, r.at, r.since = id, i, p.latestAcquire(r.state, i)
			return r
		}
		r.state = next
	}
	return r
}

// latestAcquire finds where the holder had asked for the lock when the server was at position i.
func (p *phrasing) latestAcquire(state linearizability.State, i int) []int {
	for k := sort.SearchInts(p.log.served, i) - 1; k >= 0; k-- {
		at := p.log.served[k]
		o := &p.tl.operations[p.tl.operationAt(at)]
		if int32(o.client) == state.Owner && o.acquires() && p.tl.Events[at].Type == history.OK {
			return []int{o.call, at}
		}
	}
	return nil
}

// placed reports whether the order is complete.
func (p *phrasing) placed() bool {
	if len(p.log.served) == 0 {
		return false
	}
	for _, id := range p.log.operations {
		o := &p.tl.operations[id]
		if o.outcome() == history.Info {
			continue
		}
		if o.served != none && int(o.served) > o.ret {
			return false
		}
		if o.served == none && o.says(p.explained.has(id)) {
			return false
		}
	}
	return true
}
