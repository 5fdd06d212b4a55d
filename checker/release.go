package checker

import (
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// judgeRelease asks two things of each lock: that no release touches another's record, and that clients are told the
// truth about their releases.
func (tl *Timeline) judgeRelease(options Options, f *findings) Verdict {
	if tl.observedOnly() {
		return tl.observedRelease(f)
	}
	releases := 0
	for _, log := range tl.locks {
		tl.foreignReleases(log, f)
		releases += tl.answers(log, options.Guarantees, f)
	}
	if len(tl.locks) == 0 {
		return unknown("no client used a lock")
	}
	if releases == 0 {
		return unknown("no release of %s returned", tl.lockNames())
	}
	return holds("%s, each by the holder", quantity.Plural(releases, "release"))
}

// foreignReleases finds the facts in which a request removed a record that was not its sender's.
//
// A removal is one if the record was live. If the record was replaced, then only if the request belongs to a release:
// taking over is what an acquire is for. If it had lapsed, then only if that release was told that it worked: the
// record may have been gone by itself, and this request the first to notice. Owner strings and senders must both
// differ: a lock may write a fresh token for each hold, and then only the sender tells whose it is.
func (tl *Timeline) foreignReleases(log *lockLog, f *findings) {
	for k, i := range log.facts {
		e := &tl.Events[i]
		setter, set := tl.setterBefore(log, k)
		if !tl.foreign(i, e, setter) {
			continue
		}
		what := "removed"
		if e.F == history.RecordSet {
			what = "replaced"
		}
		f.add(Violation{Kind: KindForeignRelease, Key: log.key, From: e.Time, To: e.Time},
			[]int{set, i, tl.callBehind(i)}, []int{tl.causeOf(i), setter},
			"at %s a release by %s %s the key %s, which belonged to %s", e.Time, tl.sender(i), what, log.key,
			tl.ownerName(e.Previous.Owner, setter))
	}
}

// setterBefore finds the client that set the record that fact number k of a lock met, and by which fact.
func (tl *Timeline) setterBefore(log *lockLog, k int) (setter, set int) {
	if k == 0 || tl.Events[log.facts[k-1]].F != history.RecordSet {
		return none, none
	}
	return tl.causeOf(log.facts[k-1]), log.facts[k-1]
}

// callBehind is the position of the call whose request caused a fact, none where that is not known.
func (tl *Timeline) callBehind(fact int) int {
	if id := tl.operationAt(fact); id != none {
		return tl.operations[id].call
	}
	return none
}

func (tl *Timeline) foreign(i int, e *history.Event, setter int) bool {
	if e.Previous == nil || e.Previous.Owner == "" || e.Node == "" || tl.ownRecord(i, e, setter) {
		return false
	}
	releases, worked := false, false
	if id := tl.operationAt(i); id != none {
		releases = tl.operations[id].f() == history.Release
		worked = releases && tl.operations[id].outcome() == history.OK
	}
	if e.F == history.RecordSet {
		return releases
	}
	if strings.EqualFold(e.Command, history.CommandExpire) || strings.EqualFold(e.Command, history.CommandRestart) {
		return false
	}
	return worked || !lapsedBefore(e)
}

// ownRecord reports whether the record that fact i replaced or removed may have been the sender's own.
func (tl *Timeline) ownRecord(i int, e *history.Event, setter int) bool {
	cause := tl.causeOf(i)
	requester := e.Owner
	if requester == "" && cause != none {
		requester = tl.clients[cause].owner
	}
	if e.Previous.Owner == requester || cause != none && cause == setter {
		return true
	}
	if cause == none || setter == none || tl.clients[cause].node == tl.clients[setter].node {
		// Nobody knows which process of the machine sent it: a request may arrive after its sender's end.
		return e.Owner == "" || len(tl.byOwner[e.Previous.Owner]) == 0
	}
	return false
}

// sender renders who sent the request behind a fact.
func (tl *Timeline) sender(fact int) string {
	if c := tl.causeOf(fact); c != none {
		return tl.name(c)
	}
	return tl.Events[fact].Node
}

// answers compares what clients were told about their releases with what they held. It returns how many were answered.
func (tl *Timeline) answers(log *lockLog, guarantees Guarantees, f *findings) int {
	answered := 0
	for _, id := range log.operations {
		o := &tl.operations[id]
		if o.f() != history.Release || o.outcome() == history.Info {
			continue
		}
		answered++
		v := Violation{Key: log.key, From: tl.Events[o.call].Time, To: tl.Events[o.ret].Time}
		add := func(kind string, shown int, format string, args ...any) {
			v.Kind = kind
			f.add(v, []int{o.call, o.ret, shown}, []int{o.client}, format, append([]any{tl.name(o.client), log.key}, args...)...)
		}
		switch {
		case o.outcome() == history.OK && !tl.heldBefore(o):
			add(KindReleaseWithoutHold, none, "%s released %s at %s without holding it, and got no error", v.To)
		case guarantees.NotifiesLoss && o.outcome() == history.OK && (o.stale > 0 || o.before == 1):
			if taken := tl.takenOver(log, o); taken != none {
				add(KindLossUntold, taken, "%s released %s at %s without an error, but %s had taken it over at %s",
					v.To, tl.ownerName(tl.Events[taken].Record.Owner, tl.causeOf(taken)), tl.Events[taken].Time)
			}
		case o.outcome() == history.Fail && o.before > 0 && o.doubtful == 0 && !tl.excused(log, o):
			held := &log.claims[o.claim]
			add(KindHolderRefused, tl.operations[held.acquire].ret,
				"%s held %s since %s and was told at %s that it is not the owner", held.start.time, v.To)
		}
	}
	return answered
}

// takenOver finds the first fact by which another client got the lock after a client had won it and before it called
// its release. What happens from then on may be the release's own doing; what an earlier release of the client freed,
// though it was not answered, is no loss either.
func (tl *Timeline) takenOver(log *lockLog, o *operation) int {
	var last *claim
	called := instant{tl.Events[o.call].Time, o.call}
	begun := sort.Search(len(log.claims), func(i int) bool { return called.before(log.claims[i].start) })
	for i := begun - 1; i >= 0 && last == nil; i-- {
		if c := &log.claims[i]; c.client == o.client {
			last = c
		}
	}
	if last == nil {
		return none
	}
	from, to := tl.operations[last.acquire].ret, o.call
	if last.ending == EndsReleased { // a retry: the critical section ended with the first call
		to = last.end.position
	}
	for _, i := range log.facts[firstAfter(log.facts, from):firstAfter(log.facts, max(from, to))] {
		e := &tl.Events[i]
		if id := tl.operationAt(i); e.F == history.RecordGone && id != none && tl.operations[id].client == o.client &&
			tl.operations[id].f() == history.Release {
			return none
		}
		if e.F == history.RecordSet && e.Record != nil && e.Record.Owner != "" &&
			e.Record.Owner != tl.clients[o.client].owner {
			return i
		}
	}
	return none
}

// excused reports whether a failed release of a holder has an explanation that is nobody's fault: its hold lapsed, or
// ended by itself while the release was under way, or the server lost the record. Where neither a deadline nor a server
// is on record, the hold may have ended when the lease of the header was over, from the call of the acquire on.
func (tl *Timeline) excused(log *lockLog, o *operation) bool {
	if o.claim == none {
		return true
	}
	held := &log.claims[o.claim]
	if held.ending.byItself() {
		return true
	}
	from := tl.operations[held.acquire].call
	if len(log.facts) == 0 && tl.leaseOver(held, tl.Events[o.ret].Time) {
		return true
	}
	k := sort.Search(len(log.lapses), func(i int) bool { return log.lapses[i].position > from })
	for ; k < len(log.lapses) && log.lapses[k].position <= o.ret; k++ {
		if slices.Contains(log.lapses[k].clients, o.client) {
			return true
		}
	}
	return slices.ContainsFunc(log.facts[firstAfter(log.facts, from):firstAfter(log.facts, o.ret)], func(i int) bool {
		e := &tl.Events[i]
		return e.F == history.RecordGone && (e.Node == "" || strings.EqualFold(e.Command, history.CommandRestart))
	})
}

// leaseOver reports whether the lease of a claim was over at a time: the deadline that was stated for it last, or else
// the lease of the header.
func (tl *Timeline) leaseOver(c *claim, at time.Duration) bool {
	if c.deadline != 0 {
		return c.deadline <= at
	}
	return tl.Header.Lease > 0 && tl.Events[tl.operations[c.acquire].call].Time+tl.Header.Lease <= at
}

// firstAfter finds the first of some rising positions that is above x.
func firstAfter(positions []int, x int) int { return sort.SearchInts(positions, x+1) }

// judgeReentrancy asks whether record and client count the same levels, as far as the record tells, and whether a hold
// is freed by the release of its last level and by no other.
func (tl *Timeline) judgeReentrancy(options Options, f *findings) Verdict {
	if tl.observedOnly() {
		return tl.observedReentrancy(options, f)
	}
	nested, told := 0, false
	for _, log := range tl.locks {
		nested += tl.nested(log)
		told = told || len(log.facts) > 0
		tl.counts(log, f)
		tl.freedInside(log, f)
	}
	switch {
	case !options.Guarantees.Reentrant:
		return skipped("the lock does not guarantee reentrancy")
	case nested == 0:
		return unknown("no holder re-acquired its lock")
	case !told:
		return unknown("the history has no server events, so its hold counts are unknown")
	}
	return holds("%s of holders that re-acquired, counted correctly", quantity.Plural(nested, "acquire"))
}

// nested counts the acquires of a lock by those who held it already.
func (tl *Timeline) nested(log *lockLog) int {
	n := 0
	for _, id := range log.operations {
		if o := &tl.operations[id]; o.acquires() && o.outcome() == history.OK && o.before > 0 {
			n++
		}
	}
	return n
}

// freedInside finds the holds that a release freed although levels of them were left.
func (tl *Timeline) freedInside(log *lockLog, f *findings) {
	for k := range log.terms {
		t := &log.terms[k]
		if t.ending != given || tl.operationAt(t.to) == none {
			continue
		}
		o := &tl.operations[tl.operationAt(t.to)]
		unsure := o.outcome() != history.OK && (o.doubtful > 0 || o.outcome() == history.Fail)
		if o.f() != history.Release || o.before < 2 || o.stale > 0 || o.claim == none || unsure {
			continue
		}
		at := tl.Events[t.to].Time
		f.add(Violation{Kind: KindFreedInside, Key: log.key, From: at, To: at},
			[]int{tl.operations[log.claims[o.claim].acquire].ret, o.call, t.to}, []int{o.client},
			"at %s %s released one of %s of %s, which freed them all", at, tl.name(o.client),
			quantity.Plural(int(o.before), "level"), log.key)
	}
}

// counts compares, after each successful acquire and release, the levels that the client holds with those in its
// record, as far as the record tells.
func (tl *Timeline) counts(log *lockLog, f *findings) {
	for k, i := range log.facts {
		id, e := tl.operationAt(i), &tl.Events[i]
		if id == none || e.F == history.RecordGone {
			continue
		}
		o := &tl.operations[id]
		if o.outcome() != history.OK || o.stale > 0 || !o.acquires() && o.before == 0 || tl.changesAgain(log, k, id) {
			continue
		}
		count := e.Count
		if e.Record != nil {
			count = e.Record.Count
		}
		if count <= 0 || count == int64(o.after) {
			continue
		}
		v := Violation{Kind: KindWrongCount, Key: log.key, From: tl.Events[o.call].Time, To: tl.Events[o.ret].Time}
		f.add(v, []int{i, o.call, o.ret}, []int{o.client},
			"after its %s at %s %s holds %s of %s but the server counts %d", o.f(), v.To, tl.name(o.client),
			quantity.Plural(int(o.after), "level"), log.key, count)
	}
}

// changesAgain reports whether an operation changed the record once more after fact number k of its lock and before it
// returned. Only the last change is held against what the client was told.
func (tl *Timeline) changesAgain(log *lockLog, k, id int) bool {
	ret := tl.operations[id].ret
	for k++; k < len(log.facts) && (ret == none || log.facts[k] < ret); k++ {
		if tl.operationAt(log.facts[k]) == id {
			return true
		}
	}
	return false
}
