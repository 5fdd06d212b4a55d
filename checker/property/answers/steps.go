package answers

import (
	"sort"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/linearizability"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// phrasing puts what is known of one lock in the words of the lock object.
type phrasing struct {
	tl   *timeline.Timeline
	log  *timeline.Lock
	lock linearizability.Lock
	// unseen says that an acquire of unknown outcome has a lease of which nobody knows when it ends.
	unseen    bool
	explained refusals
}

// phrase prepares the words. All locks share explained, see explainedRefusals.
func phrase(tl *timeline.Timeline, log *timeline.Lock, options findings.Options, explained refusals) *phrasing {
	return &phrasing{
		tl: tl, log: log, lock: linearizability.Lock{Exclusive: !options.Guarantees.Reentrant},
		unseen: options.Guarantees.Leased && len(log.Facts) == 0, explained: explained,
	}
}

// says reports whether an operation constrains the lock object. Refusals do not where the lock was waited for until the
// time ran out, or where the record on the server explains them.
func says(o *timeline.Operation, explained bool) bool {
	if !o.Acquires() {
		return !o.Ineffective
	}
	return o.Outcome() != history.Fail || o.F() == history.TryAcquire && !o.Timed && !explained
}

// operation puts one operation. It is false for what constrains nothing.
func (p *phrasing) operation(id int) (linearizability.Operation, bool) {
	o := &p.tl.Operations[id]
	x := linearizability.Operation{Client: int32(o.Client), Lenient: o.Outcome() == history.Info}
	if !says(o, p.explained.has(id)) {
		return x, false
	}
	switch {
	case o.Acquires() && o.Outcome() == history.Fail:
		x.Action = linearizability.Refuse
	case o.Acquires():
		x.Action = linearizability.Acquire
	case o.Outcome() == history.Fail:
		x.Action = linearizability.Deny
	default:
		x.Action = linearizability.Release
		// A release whose hold had ended by itself, or may have been released before, may find the lock held or not.
		if o.Outcome() == history.OK && (o.Again || o.Before == 0 && o.Stale > 0) {
			x.Lenient = true
		}
	}
	return x, true
}

// lapseOf puts a lapse.
func (p *phrasing) lapseOf(l *timeline.Lapse) linearizability.Operation {
	return linearizability.Operation{
		Action: linearizability.Expire, Client: linearizability.Nobody, Lenient: true, Owners: l.Owners(),
	}
}

// history is what was asked of the lock object.
func (p *phrasing) history() *linearizability.History {
	h := &linearizability.History{Lock: p.lock}
	h.Steps = make([]linearizability.Step, 0, len(p.log.Operations)+len(p.log.Lapses)+len(p.log.Expiries))
	var stepOf map[int]int // of acquires whose holds may end at any time
	if len(p.log.Expiries) > 0 {
		stepOf = make(map[int]int, len(p.log.Expiries))
		for _, x := range p.log.Expiries {
			stepOf[x.Acquire] = none
		}
	}
	for _, id := range p.log.Operations {
		x, says := p.operation(id)
		if !says {
			continue
		}
		o := &p.tl.Operations[id]
		s := linearizability.Step{Operation: x, ID: id, Call: o.Call, Return: o.Ret}
		if o.Outcome() == history.Info {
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
	for i := range p.log.Lapses {
		l := &p.log.Lapses[i]
		h.Steps = append(h.Steps, linearizability.Step{
			Operation: p.lapseOf(l), ID: none, Call: l.Position, Return: l.Position,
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
	for _, x := range p.log.Expiries {
		if of := stepOf[x.Acquire]; of != none {
			mayLapse(of, x.Position)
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
func explainedRefusals(tl *timeline.Timeline) refusals {
	var explained refusals
	for _, log := range tl.Locks {
		if len(log.Facts) == 0 && !log.Spread {
			continue
		}
		if explained == nil {
			explained = make(refusals, len(tl.Operations))
		}
		next := 0 // the first fact after the call
		for _, id := range log.Operations {
			o := &tl.Operations[id]
			for next < len(log.Facts) && log.Facts[next] < o.Call {
				next++
			}
			if o.F() == history.TryAcquire && o.Outcome() == history.Fail {
				explained[id] = explains(tl, log, next, o) || tl.Split(log, o)
			}
		}
	}
	return explained
}

// explains reports whether the record explains a refusal; next is the first fact after its call.
func explains(tl *timeline.Timeline, log *timeline.Lock, next int, o *timeline.Operation) bool {
	if next > 0 {
		if before := log.Facts[next-1]; tl.Events[before].F == history.RecordSet && tl.CauseOf(before) != o.Client {
			return true
		}
	}
	// A record of another, or one that it caused itself: either explains. So does one that was removed here.
	return next < len(log.Facts) && log.Facts[next] < o.Ret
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
	for _, i := range p.log.Served {
		for ; lapse < len(p.log.Lapses) && p.log.Lapses[lapse].Position < i; lapse++ {
			x = p.lapseOf(&p.log.Lapses[lapse])
			r.state, _ = p.lock.Take(r.state, &x)
		}
		for ; fact < len(p.log.Facts) && p.log.Facts[fact] < i; fact++ {
			recorded = tl.Events[p.log.Facts[fact]].F == history.RecordSet
		}
		id := tl.OperationAt(i)
		var says bool
		if x, says = p.operation(id); !says || x.Action == linearizability.Refuse && recorded {
			continue
		}
		o := &tl.Operations[id]
		if o.Outcome() == history.Info {
			if tl.Events[i].Type != history.OK {
				continue
			}
			x.Lenient = o.Again || tl.ClearsAway(o, i)
		}
		if x.Action == linearizability.Deny && tl.Events[i].Type == history.OK && tl.ClearsAway(o, i) {
			x.Action, x.Lenient = linearizability.Release, true // of what the server may have had of it still
		}
		next, legal := p.lock.Take(r.state, &x)
		if !legal {
			if o.Outcome() == history.Info {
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
	for k := sort.SearchInts(p.log.Served, i) - 1; k >= 0; k-- {
		at := p.log.Served[k]
		o := &p.tl.Operations[p.tl.OperationAt(at)]
		if int32(o.Client) == state.Owner && o.Acquires() && p.tl.Events[at].Type == history.OK {
			return []int{o.Call, at}
		}
	}
	return nil
}

// placed reports whether the order is complete.
func (p *phrasing) placed() bool {
	if len(p.log.Served) == 0 {
		return false
	}
	for _, id := range p.log.Operations {
		o := &p.tl.Operations[id]
		if o.Outcome() == history.Info {
			continue
		}
		if o.Served != none && int(o.Served) > o.Ret {
			return false
		}
		if o.Served == none && says(o, p.explained.has(id)) {
			return false
		}
	}
	return true
}

// Steps is what was asked of a lock, as the search takes it. Tests compare that search with Porcupine.
func Steps(tl *timeline.Timeline, log *timeline.Lock, options findings.Options) *linearizability.History {
	return phrase(tl, log, options, explainedRefusals(tl)).history()
}

// Witness replays the calls on a lock in the server's order. Tests compare that replay with the search. usable is false
// if the order is not on record.
func Witness(tl *timeline.Timeline, log *timeline.Lock, options findings.Options) (legal, usable bool) {
	r := phrase(tl, log, options, nil).witness()
	return r.failing == none, r.usable
}
