package writes

import (
	"math"
	"slices"
	"sort"
	"sync"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/threshold"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// CheckRefusals asks of each refused try whether another had the lock at some time between its call and its return. A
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
func CheckRefusals(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	refusals, had := 0, "had"
	for _, log := range tl.Locks {
		var possible []stretch
		if len(log.Facts) == 0 {
			possible = possibleHolds(tl, log)
		}
		doorways := sync.OnceValue(func() map[int]int { return tl.ChangesOf(log) })
		ends := timeline.LatestEnds(possible, func(x *stretch) int { return x.to })
		for _, id := range log.Operations {
			o := &tl.Operations[id]
			if o.F() != history.TryAcquire || o.Outcome() != history.Fail || o.Timed || o.Before > 0 || o.Stale > 0 {
				continue
			}
			v := findings.Violation{Kind: findings.KindFalseRefusal, Key: log.Key, Cause: findings.CauseAlgorithm}
			v.From, v.To = tl.Events[o.Call].Time, tl.Events[o.Ret].Time
			if tl.Header.Lease > 0 && v.To-v.From >= tl.Header.Lease || tl.Split(log, o) {
				continue
			}
			refusals++
			if options.Guarantees.Fair && len(log.Facts) > 0 && !takenDuring(tl, log, o.Client, o.Call, o.Ret) &&
				queuedAhead(tl, log, o, doorways()) {
				had = "had or was waiting for"
				continue
			}
			if len(log.Facts) > 0 && !takenDuring(tl, log, o.Client, o.Call, o.Ret) ||
				len(log.Facts) == 0 && !coveredDuring(possible, ends, o) {
				f.Add(v, []int{o.Call, o.Ret}, []int{o.Client}, "%s was refused %s, which nobody else had %s",
					tl.ClientName(o.Client),
					log.Key, quantity.Span(v.From, v.To))
			}
		}
	}
	if refusals == 0 {
		return findings.Undecided("no try was refused")
	}
	return findings.Pass("%s, each while another %s the lock", quantity.Plural(refusals, "refusal"), had)
}

// queuedAhead reports whether the server has recorded a place for another client that waited during an operation.
func queuedAhead(tl *timeline.Timeline, log *timeline.Lock, o *timeline.Operation, doorways map[int]int) bool {
	return slices.ContainsFunc(log.Operations, func(id int) bool {
		x := &tl.Operations[id]
		joined, has := doorways[x.Call]
		return has && x.Acquires() && x.Client != o.Client && joined < o.Ret && (x.Ret == none || x.Ret > o.Call)
	})
}

// takenDuring reports whether at some time between two positions the record named another than a client.
func takenDuring(tl *timeline.Timeline, log *timeline.Lock, client, from, to int) bool {
	taken := false
	timeline.TermsIn(log, from, to, func(t *timeline.Term) bool {
		taken = !tl.TermIsOf(t, client)
		return !taken
	})
	return taken
}

// stretch is a range of positions.
type stretch struct {
	from, to int
}

// possibleHolds lists when clients may have held a lock, by position, in the order of their beginnings.
func possibleHolds(tl *timeline.Timeline, log *timeline.Lock) []stretch {
	// A client may hold from the call of an acquire that was not refused to the return of the release that ends its
	// claim. Whatever else ends a claim says nothing of the server.
	var list []stretch
	pending := make(map[int]int) // by client: the place in list of what it may hold
	for _, id := range log.Operations {
		o := &tl.Operations[id]
		k, has := pending[o.Client]
		switch {
		case o.Acquires() && o.Outcome() != history.Fail && !has:
			pending[o.Client] = len(list)
			list = append(list, stretch{o.Call, math.MaxInt})
		case o.F() == history.Release && has &&
			(o.Outcome() == history.Fail || o.Outcome() == history.OK && o.After == 0 && o.Stale == 0):
			list[k].to = o.Ret
			delete(pending, o.Client)
		}
	}
	return list
}

// coveredDuring reports whether another may have had the lock at some time during an operation. The ends are the latest
// of all stretches up to each.
func coveredDuring(possible []stretch, ends []int, o *timeline.Operation) bool {
	k := sort.Search(len(possible), func(i int) bool { return possible[i].from > o.Ret }) - 1
	return k >= 0 && ends[k] > o.Call
}

// CheckPhantoms asks whether what was answered with a refusal changed anything: a try that was refused left its own
// record behind, or a release of somebody who was told that it is not the owner removed its record. Where there are no
// facts about records but what the server decided about each request, that must be what its caller was told.
func CheckPhantoms(tl *timeline.Timeline, _ findings.Options, f *findings.List) findings.Verdict {
	told, open, refusals := false, false, 0
	for _, log := range tl.Locks {
		told = told || len(log.Facts) > 0 || len(log.Served) > 0
		for _, id := range log.Operations {
			if tl.Operations[id].Outcome() == history.Fail {
				refusals++
			}
		}
		if len(log.Facts) > 0 {
			open = phantomRecords(tl, log, f) || open
			phantomReleases(tl, log, f)
		} else {
			phantomAnswers(tl, log, f)
		}
	}
	switch {
	case refusals == 0:
		return findings.Undecided("no call was refused")
	case !told:
		return findings.Undecided("the history has no server events, so the effects of refused calls are unknown")
	case open:
		return findings.Undecided("the key of a refused call still existed at the end, but for no longer than a lease")
	}
	return findings.Pass("%s without an effect", quantity.Plural(refusals, "refusal"))
}

// phantomRecords finds the terms that began by a request whose caller was told that it was refused, and that stood when
// it was told so or began later. It reports whether one may yet turn out to stay for too long.
func phantomRecords(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) (open bool) {
	var calls map[int][]int // operations of each client, made when first needed
	for k := range log.Terms {
		t := &log.Terms[k]
		if id := tl.OperationAt(t.From); id != none {
			if o := &tl.Operations[id]; refusedAt(tl, t.From) && t.To > o.Ret && tl.TermIsOf(t, o.Client) {
				open = leftOver(tl, log, t, o, max(o.Ret, t.From), f) || open
			}
			continue
		}
		if t.Client == none || tl.Clients[t.Client].Crashed != none {
			continue
		}
		if calls == nil {
			calls = callsOf(tl, log)
		}
		list := calls[t.Client]
		i := sort.Search(len(list), func(i int) bool { return tl.Operations[list[i]].Call > t.From }) - 1
		if i < 0 {
			continue
		}
		o := &tl.Operations[list[i]]
		if o.Acquires() && o.Outcome() == history.Fail && o.Ret < t.From && o.Doubtful == 0 && o.After == 0 && o.Stale == 0 {
			open = leftOver(tl, log, t, o, t.From, f) || open
		}
	}
	return open
}

// leftOver adds the record of a refused call if it stays for longer than a lease since a position, and reports whether
// it may yet. Whoever was refused may be cut off from the server, which itself may be away: what is gone by then,
// counted from the end of the faults, is as harmless as what a client leaves behind that dies.
func leftOver(
	tl *timeline.Timeline, log *timeline.Lock, t *timeline.Term, o *timeline.Operation, since int, f *findings.List,
) (open bool) {
	since, to := max(since, tl.Healed), min(t.To, len(tl.Events)-1)
	limit := tl.Header.Lease
	if t.Over == 0 { // it would end with its session, up to a tick late
		limit += limit / threshold.SessionTickPart
	}
	if tl.Events[to].Time-tl.Events[since].Time > limit {
		phantom(tl, log, o, t.From, f)
		return false
	}
	return t.To == timeline.Forever
}

// callsOf lists the operations of each client on a lock in the order of their calls.
func callsOf(tl *timeline.Timeline, log *timeline.Lock) map[int][]int {
	calls := make(map[int][]int)
	for _, id := range log.Operations {
		c := tl.Operations[id].Client
		calls[c] = append(calls[c], id)
	}
	return calls
}

// phantomReleases finds the releases of holders that ended a term of their own although they were told that they own
// nothing. A client whose hold is over, be it by its own clock, is told so rightly, and may clear away what is left.
func phantomReleases(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) {
	for k := range log.Terms {
		t := &log.Terms[k]
		if t.Ending != timeline.TermGiven || tl.OperationAt(t.To) == none || timeline.LapsedBefore(&tl.Events[t.To]) {
			continue
		}
		o := &tl.Operations[tl.OperationAt(t.To)]
		if o.F() == history.Release && o.Outcome() == history.Fail && o.Before > 0 && tl.TermIsOf(t, o.Client) {
			phantom(tl, log, o, t.To, f)
		}
	}
}

// phantomAnswers compares what the server decided about the requests of a lock with what their callers were told. Who
// clears away what is left of a hold that is over is told rightly that it owns nothing. That a grant came to nothing
// before its caller was refused, only facts about records can tell.
func phantomAnswers(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) {
	for _, i := range log.Served {
		if o := &tl.Operations[tl.OperationAt(i)]; tl.Events[i].Type == history.OK && o.Outcome() == history.Fail &&
			!tl.ClearsAway(o, i) {
			phantom(tl, log, o, i, f)
		}
	}
}

// phantom describes a refused operation and the fact that shows its effect.
func phantom(tl *timeline.Timeline, log *timeline.Lock, o *timeline.Operation, fact int, f *findings.List) {
	e, told := &tl.Events[fact], tl.Events[o.Ret].Time
	what := "its request had taken effect"
	switch {
	case e.F == history.RecordSet && fact < o.Ret:
		what = findings.Sentence("the key that it had written at %s stayed", e.Time)
	case e.F == history.RecordSet:
		what = findings.Sentence("it owned the key from %s on", e.Time)
	case e.F == history.RecordGone:
		what = "its request had deleted its key"
	}
	v := findings.Violation{
		Kind: findings.KindPhantomEffect, Key: log.Key, Cause: findings.CauseAlgorithm, From: min(e.Time, told),
		To: max(e.Time, told),
	}
	f.Add(v, []int{o.Call, o.Ret, fact}, []int{o.Client}, "the %s of %s by %s was refused at %s, but %s", o.F(), log.Key,
		tl.ClientName(o.Client), told, what)
}

// CheckClobber asks whether somebody who was not let in changed the live record of who was: its owner, its count or its
// end. Whoever overwrites a live record and is let in by just that got a grant too many, which is the matter of
// GrantExclusivity.
func CheckClobber(tl *timeline.Timeline, _ findings.Options, f *findings.List) findings.Verdict {
	if tl.Header.Opaque {
		return observedClobber(tl, f)
	}
	told, met := false, 0
	for _, log := range tl.Locks {
		told = told || len(log.Facts) > 0
		for k, i := range log.Facts {
			e := &tl.Events[i]
			setter, set := tl.SetterBefore(log, k)
			if e.F != history.RecordSet || e.Previous == nil || tl.OwnRecord(i, e, setter) {
				continue
			}
			met++
			if timeline.LapsedBefore(e) || !clobbers(tl, log, k) {
				continue
			}
			what := "replaced"
			if e.Record != nil && e.Record.Owner == e.Previous.Owner {
				what = "changed"
			}
			f.Add(findings.Violation{
				Kind: findings.KindClobbered, Key: log.Key, From: e.Time, To: e.Time, Cause: findings.CauseAlgorithm,
			},
				[]int{set, i, callBehind(tl, i)}, []int{tl.CauseOf(i), setter},
				"at %s %s, without acquiring the lock, %s the unexpired lock of %s in %s", e.Time, sender(tl, i), what,
				tl.OwnerName(e.Previous.Owner, setter), log.Key)
		}
	}
	switch {
	case !told:
		return findings.Undecided("the history has no server events")
	case met == 0:
		return findings.Undecided("no request overwrote another client's key, so the property was not exercised")
	}
	return findings.Pass("%s overwritten, each after its lease had expired or by the next holder",
		quantity.Plural(met, "record"))
}

// clobbers reports whether fact number k of a lock, which wrote over the live record of another, did not let its sender
// in: it was no acquire, the acquire did not succeed, or it had to write once more to succeed. While the acquire is
// still under way nobody knows.
func clobbers(tl *timeline.Timeline, log *timeline.Lock, k int) bool {
	i := log.Facts[k]
	id := tl.OperationAt(i)
	if id == none {
		return tl.CauseOf(i) != none // whose call was over
	}
	o := &tl.Operations[id]
	decided := o.Ret != none || tl.Clients[o.Client].Crashed != none
	return o.F() != history.Release && (decided && o.Outcome() != history.OK || changesAgain(tl, log, k, id))
}
