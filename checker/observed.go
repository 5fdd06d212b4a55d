package checker

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// observedOnly reports whether the lock is checked by what its clients observe, without a model of its server state.
func (tl *Timeline) observedOnly() bool { return tl.Header.Opaque || !tl.IsMutex() }

// observedLinearizability checks acquires and releases against the hold model. See judgeAnswers for the other results.
func (tl *Timeline) observedLinearizability(f *findings) Verdict {
	grants := 0
	decided := tl.decideHolds(func(log *lockLog) bool {
		grants += len(log.claims)
		for next, open := range tl.conflicts(log.claims) {
			o := &tl.operations[next.acquire]
			events, clients := []int{o.call, o.ret}, []int{next.client}
			for _, c := range open.rivalsOf(next) {
				events, clients = append(events, tl.operations[c.acquire].ret), append(clients, c.client)
			}
			f.add(Violation{Kind: KindIllegalAcquire, Key: log.key, From: next.start.time, To: next.start.time}, events,
				clients, "no order of the calls lets %s hold %s at %s, when %s held it", tl.name(next.client), log.key,
				next.start.time, quantity.List(tl.names(clients[1:])))
			return true
		}
		return false
	})
	if decided.Disagreement {
		return decided
	}
	v, short := tl.untried(grants)
	if decided.Result == Violated {
		v = f.verdict()
	} else if !short {
		v = holds("the acquires, releases and expiries of %s fit one lock", quantity.Plural(grants, "hold"))
		f.excused = tl.exempted.count > 0 // the model has only the claims, which lack the excused time
	}
	v.By = decided.By
	return v
}

// releasesBeforeOverlaps visits each overlap before which a release was the last call to change the server's data,
// apart from the acquire that got in.
func (tl *Timeline) releasesBeforeOverlaps(
	log *lockLog, visit func(held, next *claim, release *operation, request int),
) {
	if !tl.IsMutex() || len(tl.requests) == 0 { // without a mutex, releases of other holders are in order
		return
	}
	for next, open := range tl.conflicts(log.claims) {
		rivals := open.rivalsOf(next)
		held := rivals[0]
		if !tl.Header.Excuses() { // earlier holders may work on long after their lease
			held = rivals[len(rivals)-1]
		}
		for k := firstAfter(tl.requests, next.start.position) - 1; k >= 0 && tl.requests[k] > held.start.position; k-- {
			id := tl.CallOf(tl.requests[k])
			if tl.Events[tl.requests[k]].Call == 0 || id == none || id == next.acquire {
				continue
			}
			o := &tl.operations[id]
			if o.f() == history.Release && (tl.Header.Excuses() || tl.hadKeyUntil(log, held, tl.requests[k])) {
				visit(held, next, o, tl.requests[k])
			}
			break
		}
	}
}

// hadKeyUntil reports whether a request can have taken the key of a hold. Say c1 outlasts its lease, and c2 acquires
// and releases. That release lets c3 in beside c1, but it has removed only the key of c2.
func (tl *Timeline) hadKeyUntil(log *lockLog, held *claim, request int) bool {
	if !tl.owners.Complete() {
		return !slices.ContainsFunc(log.claims, func(c claim) bool {
			return held.start.before(c.start) && c.start.position < request
		})
	}
	kept := tl.owners.Kept(tl.clients[held.client].node, tl.operations[held.acquire].call, request-1)
	return slices.ContainsFunc(kept, func(w *ownership.Write) bool {
		return w.Tenure.StandsAt(request-1, tl.Events[request].Time)
	})
}

// observedRelease finds the releases that freed the lock under a holder that had not called them for this hold.
func (tl *Timeline) observedRelease(f *findings) Verdict {
	for _, log := range tl.locks {
		tl.releasesBeforeOverlaps(log, func(held, next *claim, o *operation, request int) {
			if at := tl.Events[request].Time; o.client != held.client || o.call < held.start.position {
				f.add(Violation{Kind: KindForeignRelease, Key: log.key, From: at, To: next.start.time},
					[]int{tl.operations[held.acquire].ret, o.call, request, next.start.position}, []int{o.client, held.client},
					"at %s a release by %s changed %s while %s held it, and %s then acquired it", at, tl.name(o.client), log.key,
					tl.name(held.client), tl.name(next.client))
			}
		})
	}
	return tl.unlessOverlap("release", "none freed another client's hold", func(o *operation) bool {
		return o.f() == history.Release
	})
}

// observedReentrancy finds the inner releases that freed the lock, and the holders that could not re-acquire it before
// the first fault.
func (tl *Timeline) observedReentrancy(options Options, f *findings) Verdict {
	if !options.Guarantees.Reentrant {
		for _, log := range tl.locks {
			tl.refusedReads(log, f)
		}
		return skipped("the lock does not guarantee reentrancy")
	}
	for _, log := range tl.locks {
		tl.releasesBeforeOverlaps(log, func(held, next *claim, o *operation, request int) {
			if at := tl.Events[request].Time; o.client == held.client && o.call > held.start.position && o.before > 1 {
				f.add(Violation{Kind: KindFreedInside, Key: log.key, From: at, To: next.start.time},
					[]int{tl.operations[held.acquire].ret, o.call, request, next.start.position}, []int{o.client, next.client},
					"at %s %s released one of %s of %s, and %s then acquired it", at, tl.name(o.client),
					quantity.Plural(int(o.before), "level"), log.key, tl.name(next.client))
			}
		})
		tl.refusedReentries(log, f)
		tl.refusedReads(log, f)
	}
	return tl.unlessOverlap("re-acquire", "no inner release freed the lock", func(o *operation) bool {
		return o.acquires() && o.outcome() == history.OK && o.before > 0
	})
}

// refusedReentries finds the holders that were refused, or kept waiting until their own lease expired.
func (tl *Timeline) refusedReentries(log *lockLog, f *findings) {
	s := newSuccession(log)
	for _, id := range log.operations {
		o := &tl.operations[id]
		if !o.acquires() || o.outcome() == history.OK && o.before > 0 {
			continue
		}
		c := s.heldBy(o.client, tl.numberOf(o), tl.instantOf(o.call))
		if c != nil && c.like(tl.accessOf(o)) && tl.leftRoom(c, o, o.before > 0) {
			tl.needless(log, o, KindFalseRefusal, "did not re-enter", "it was the holder", f)
		}
	}
}

// refusedReads finds the same of writers that also wanted to read.
func (tl *Timeline) refusedReads(log *lockLog, f *findings) {
	if !tl.severalHolds || !tl.readers {
		return
	}
	s := newSuccession(log)
	for _, id := range log.operations {
		o := &tl.operations[id]
		if !o.acquires() || !tl.Events[o.call].Read || o.before > 0 || o.outcome() == history.OK && o.stale == 0 {
			continue
		}
		for _, h := range tl.clients[o.client].holds {
			c := s.heldBy(o.client, h.number, tl.instantOf(o.call))
			if c != nil && !c.read && c.keys == tl.accessOf(o).keys && tl.leftRoom(c, o, o.stale == 0) {
				tl.needless(log, o, KindFalseRefusal, "did not get the read lock", "it was the writer", f)
			}
		}
	}
}

// leftRoom reports whether a call inside a claim returned before the first fault, and had the time to succeed in it.
func (tl *Timeline) leftRoom(c *claim, o *operation, stillHeld bool) bool {
	call, ample := &tl.Events[o.call], tl.Header.Lease/amplePart
	if o.ret == none || o.ret > tl.firstFault() || c.end.time < call.Time || o.timed && call.Wait < ample {
		return false
	}
	return c.deadline == 0 && stillHeld || c.deadline-call.Time > max(ample, roundTrips)
}

// unlessOverlap is the verdict on calls whose misbehaviour clients can observe only as an overlap.
func (tl *Timeline) unlessOverlap(call, otherwise string, counts func(*operation) bool) Verdict {
	n := 0
	for _, log := range tl.locks {
		for range tl.conflicts(log.claims) {
			return unknown("holds overlapped, and the history does not show whether a %s caused it", call)
		}
		for _, id := range log.operations {
			if counts(&tl.operations[id]) {
				n++
			}
		}
	}
	if n == 0 {
		return unknown("there was no %s", call)
	}
	return holds("%s, %s", quantity.Plural(n, call), otherwise)
}

// Needs says what a lock or its history must have for the property to be checked; "" if it always is.
func (p Property) Needs() string {
	switch p {
	case OneLeader:
		return "a renewing mutex with Lost"
	case Renewal:
		return "Renews or Extend"
	case Reentrancy:
		return "Reentrant"
	case TokenOrder, ResourceFenced:
		return "Token, one key and one permit"
	case Resource:
		return "one key and one permit"
	case Order:
		return "a Fair mutex"
	case TruthfulRefusal:
		return "TryLock"
	case PhantomEffect, Clobber:
		return "TryLock and one permit"
	case Orphan:
		return ""
	case Starvation:
		return "Fair, if there are readers, multi-key holds or holds of several permits"
	}
	if slices.Contains(ofRecords, p) {
		return "the server state of a built-in lock"
	}
	return ""
}
