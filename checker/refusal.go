package checker

import (
	"math"
	"slices"
	"sort"
	"sync"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// judgeRefusals asks of each refused try whether another had the lock at some time between its call and its return. A
// try that was ready to wait says nothing of one instant and is left out.
//
// With the facts of a server, another had the lock while its record named another, over or not. Without them another
// may have had it from the call of its acquire to the return of its release; what this leaves open is the matter of
// Linearizability.
//
// Nothing is said of a call that took a lease or longer: it may have got the lock and given it back, since the lease
// was over on arrival. Nor where two calls may have split the servers of a lock, so that neither got a majority.
//
// A fair lock may also refuse a try while it is free, to keep it for a waiter.
func (tl *Timeline) judgeRefusals(options Options, f *findings) Verdict {
	refusals, had := 0, "had"
	for _, log := range tl.locks {
		var possible []stretch
		if len(log.facts) == 0 {
			possible = tl.possibleHolds(log)
		}
		doorways := sync.OnceValue(func() map[int]int { return tl.changesOf(log) })
		ends := latestEnds(possible, func(x *stretch) int { return x.to })
		for _, id := range log.operations {
			o := &tl.operations[id]
			if o.f() != history.TryAcquire || o.outcome() != history.Fail || o.timed || o.before > 0 || o.stale > 0 {
				continue
			}
			v := Violation{Kind: KindFalseRefusal, Key: log.key, Cause: CauseAlgorithm}
			v.From, v.To = tl.Events[o.call].Time, tl.Events[o.ret].Time
			if tl.Header.Lease > 0 && v.To-v.From >= tl.Header.Lease || tl.split(log, o) {
				continue
			}
			refusals++
			if options.Guarantees.Fair && len(log.facts) > 0 && !tl.takenDuring(log, o.client, o.call, o.ret) &&
				tl.queuedAhead(log, o, doorways()) {
				had = "had or was waiting for"
				continue
			}
			if len(log.facts) > 0 && !tl.takenDuring(log, o.client, o.call, o.ret) ||
				len(log.facts) == 0 && !coveredDuring(possible, ends, o) {
				f.add(v, []int{o.call, o.ret}, []int{o.client}, "%s was refused %s, which nobody else had %s", tl.name(o.client),
					log.key, quantity.Span(v.From, v.To))
			}
		}
	}
	if refusals == 0 {
		return unknown("no try was refused")
	}
	return holds("%s, each while another %s the lock", quantity.Plural(refusals, "refusal"), had)
}

// split reports whether several servers keep the lock and another client asked for it during an operation.
func (tl *Timeline) split(log *lockLog, o *operation) bool {
	return log.spread && slices.ContainsFunc(log.operations, func(id int) bool {
		x := &tl.operations[id]
		return x.acquires() && x.client != o.client && x.call < o.ret && (x.ret == none || x.ret > o.call)
	})
}

// queuedAhead reports whether the server has recorded a place for another client that waited during an operation.
func (tl *Timeline) queuedAhead(log *lockLog, o *operation, doorways map[int]int) bool {
	return slices.ContainsFunc(log.operations, func(id int) bool {
		x := &tl.operations[id]
		joined, has := doorways[x.call]
		return has && x.acquires() && x.client != o.client && joined < o.ret && (x.ret == none || x.ret > o.call)
	})
}

// takenDuring reports whether at some time between two positions the record named another than a client.
func (tl *Timeline) takenDuring(log *lockLog, client, from, to int) bool {
	taken := false
	termsIn(log, from, to, func(t *term) bool {
		taken = !tl.termIsOf(t, client)
		return !taken
	})
	return taken
}

// stretch is a range of positions.
type stretch struct {
	from, to int
}

// possibleHolds lists when clients may have held a lock, by position, in the order of their beginnings.
func (tl *Timeline) possibleHolds(log *lockLog) []stretch {
	// A client may hold from the call of an acquire that was not refused to the return of the release that ends its
	// claim. Whatever else ends a claim says nothing of the server.
	var list []stretch
	pending := make(map[int]int) // by client: the place in list of what it may hold
	for _, id := range log.operations {
		o := &tl.operations[id]
		k, has := pending[o.client]
		switch {
		case o.acquires() && o.outcome() != history.Fail && !has:
			pending[o.client] = len(list)
			list = append(list, stretch{o.call, math.MaxInt})
		case o.f() == history.Release && has &&
			(o.outcome() == history.Fail || o.outcome() == history.OK && o.after == 0 && o.stale == 0):
			list[k].to = o.ret
			delete(pending, o.client)
		}
	}
	return list
}

// coveredDuring reports whether another may have had the lock at some time during an operation. The ends are the latest
// of all stretches up to each.
func coveredDuring(possible []stretch, ends []int, o *operation) bool {
	k := sort.Search(len(possible), func(i int) bool { return possible[i].from > o.ret }) - 1
	return k >= 0 && ends[k] > o.call
}

// latestEnds gives for each of a list the latest end of those up to it.
func latestEnds[T any](list []T, end func(*T) int) []int {
	ends, latest := make([]int, len(list)), none
	for i := range list {
		latest = max(latest, end(&list[i]))
		ends[i] = latest
	}
	return ends
}

// judgePhantoms asks whether what was answered with a refusal changed anything: a try that was refused left its own
// record behind, or a release of somebody who was told that it is not the owner removed its record. Where there are no
// facts about records but what the server decided about each request, that must be what its caller was told.
func (tl *Timeline) judgePhantoms(_ Options, f *findings) Verdict {
	told, open, refusals := false, false, 0
	for _, log := range tl.locks {
		told = told || len(log.facts) > 0 || len(log.served) > 0
		for _, id := range log.operations {
			if tl.operations[id].outcome() == history.Fail {
				refusals++
			}
		}
		if len(log.facts) > 0 {
			open = tl.phantomRecords(log, f) || open
			tl.phantomReleases(log, f)
		} else {
			tl.phantomAnswers(log, f)
		}
	}
	switch {
	case refusals == 0:
		return unknown("no call was refused")
	case !told:
		return unknown("the history has no server events, so the effects of refused calls are unknown")
	case open:
		return unknown("the key of a refused call still existed at the end, but for no longer than a lease")
	}
	return holds("%s without an effect", quantity.Plural(refusals, "refusal"))
}

// phantomRecords finds the terms that began by a request whose caller was told that it was refused, and that stood when
// it was told so or began later. It reports whether one may yet turn out to stay for too long.
func (tl *Timeline) phantomRecords(log *lockLog, f *findings) (open bool) {
	var calls map[int][]int // operations of each client, made when first needed
	for k := range log.terms {
		t := &log.terms[k]
		if id := tl.operationAt(t.from); id != none {
			if o := &tl.operations[id]; tl.refusedAt(t.from) && t.to > o.ret && tl.termIsOf(t, o.client) {
				open = tl.leftOver(log, t, o, max(o.ret, t.from), f) || open
			}
			continue
		}
		if t.client == none || tl.clients[t.client].crashed != none {
			continue
		}
		if calls == nil {
			calls = tl.callsOf(log)
		}
		list := calls[t.client]
		i := sort.Search(len(list), func(i int) bool { return tl.operations[list[i]].call > t.from }) - 1
		if i < 0 {
			continue
		}
		o := &tl.operations[list[i]]
		if o.acquires() && o.outcome() == history.Fail && o.ret < t.from && o.doubtful == 0 && o.after == 0 && o.stale == 0 {
			open = tl.leftOver(log, t, o, t.from, f) || open
		}
	}
	return open
}

// leftOver adds the record of a refused call if it stays for longer than a lease since a position, and reports whether
// it may yet. Whoever was refused may be cut off from the server, which itself may be away: what is gone by then,
// counted from the end of the faults, is as harmless as what a client leaves behind that dies.
func (tl *Timeline) leftOver(log *lockLog, t *term, o *operation, since int, f *findings) (open bool) {
	since, to := max(since, tl.healed), min(t.to, len(tl.Events)-1)
	limit := tl.Header.Lease
	if t.over == 0 { // it would end with its session, up to a tick late
		limit += limit / sessionTickPart
	}
	if tl.Events[to].Time-tl.Events[since].Time > limit {
		tl.phantom(log, o, t.from, f)
		return false
	}
	return t.to == forever
}

// callsOf lists the operations of each client on a lock in the order of their calls.
func (tl *Timeline) callsOf(log *lockLog) map[int][]int {
	calls := make(map[int][]int)
	for _, id := range log.operations {
		c := tl.operations[id].client
		calls[c] = append(calls[c], id)
	}
	return calls
}

// phantomReleases finds the releases of holders that ended a term of their own although they were told that they own
// nothing. A client whose hold is over, be it by its own clock, is told so rightly, and may clear away what is left.
func (tl *Timeline) phantomReleases(log *lockLog, f *findings) {
	for k := range log.terms {
		t := &log.terms[k]
		if t.ending != given || tl.operationAt(t.to) == none || lapsedBefore(&tl.Events[t.to]) {
			continue
		}
		o := &tl.operations[tl.operationAt(t.to)]
		if o.f() == history.Release && o.outcome() == history.Fail && o.before > 0 && tl.termIsOf(t, o.client) {
			tl.phantom(log, o, t.to, f)
		}
	}
}

// phantomAnswers compares what the server decided about the requests of a lock with what their callers were told. Who
// clears away what is left of a hold that is over is told rightly that it owns nothing. That a grant came to nothing
// before its caller was refused, only facts about records can tell.
func (tl *Timeline) phantomAnswers(log *lockLog, f *findings) {
	for _, i := range log.served {
		if o := &tl.operations[tl.operationAt(i)]; tl.Events[i].Type == history.OK && o.outcome() == history.Fail &&
			!tl.clearsAway(o, i) {
			tl.phantom(log, o, i, f)
		}
	}
}

// clearsAway reports whether an operation that the server executed at a position is a release of what was left of a
// hold: of one that was over, by what its client knew or by the clock that judges it, or that an earlier call may have
// released.
func (tl *Timeline) clearsAway(o *operation, served int) bool {
	if o.f() != history.Release || served == 0 {
		return false
	}
	before := &tl.Events[served-1] // the fact that the same request caused
	lapsed := before.F == history.RecordGone && before.Key == tl.Events[served].Key && lapsedBefore(before)
	return lapsed || o.before == 0 && (o.stale > 0 || o.doubtful > 0)
}

// phantom describes a refused operation and the fact that shows its effect.
func (tl *Timeline) phantom(log *lockLog, o *operation, fact int, f *findings) {
	e, told := &tl.Events[fact], tl.Events[o.ret].Time
	what := "its request had taken effect"
	switch {
	case e.F == history.RecordSet && fact < o.ret:
		what = sentence("the key that it had written at %s stayed", e.Time)
	case e.F == history.RecordSet:
		what = sentence("it owned the key from %s on", e.Time)
	case e.F == history.RecordGone:
		what = "its request had deleted its key"
	}
	v := Violation{
		Kind: KindPhantomEffect, Key: log.key, Cause: CauseAlgorithm, From: min(e.Time, told), To: max(e.Time, told),
	}
	f.add(v, []int{o.call, o.ret, fact}, []int{o.client}, "the %s of %s by %s was refused at %s, but %s", o.f(), log.key,
		tl.name(o.client), told, what)
}

// judgeClobber asks whether somebody who was not let in changed the live record of who was: its owner, its count or its
// end. Whoever overwrites a live record and is let in by just that got a grant too many, which is the matter of
// GrantExclusivity.
func (tl *Timeline) judgeClobber(_ Options, f *findings) Verdict {
	if tl.Header.Opaque {
		return tl.observedClobber(f)
	}
	told, met := false, 0
	for _, log := range tl.locks {
		told = told || len(log.facts) > 0
		for k, i := range log.facts {
			e := &tl.Events[i]
			setter, set := tl.setterBefore(log, k)
			if e.F != history.RecordSet || e.Previous == nil || tl.ownRecord(i, e, setter) {
				continue
			}
			met++
			if lapsedBefore(e) || !tl.clobbers(log, k) {
				continue
			}
			what := "replaced"
			if e.Record != nil && e.Record.Owner == e.Previous.Owner {
				what = "changed"
			}
			f.add(Violation{Kind: KindClobbered, Key: log.key, From: e.Time, To: e.Time, Cause: CauseAlgorithm},
				[]int{set, i, tl.callBehind(i)}, []int{tl.causeOf(i), setter},
				"at %s %s, without acquiring the lock, %s the unexpired lock of %s in %s", e.Time, tl.sender(i), what,
				tl.ownerName(e.Previous.Owner, setter), log.key)
		}
	}
	switch {
	case !told:
		return unknown("the history has no server events")
	case met == 0:
		return unknown("no request overwrote another client's key, so the property was not exercised")
	}
	return holds("%s overwritten, each after its lease had expired or by the next holder", quantity.Plural(met, "record"))
}

// clobbers reports whether fact number k of a lock, which wrote over the live record of another, did not let its sender
// in: it was no acquire, the acquire did not succeed, or it had to write once more to succeed. While the acquire is
// still under way nobody knows.
func (tl *Timeline) clobbers(log *lockLog, k int) bool {
	i := log.facts[k]
	id := tl.operationAt(i)
	if id == none {
		return tl.causeOf(i) != none // whose call was over
	}
	o := &tl.operations[id]
	decided := o.ret != none || tl.clients[o.client].crashed != none
	return o.f() != history.Release && (decided && o.outcome() != history.OK || tl.changesAgain(log, k, id))
}
