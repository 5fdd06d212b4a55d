package checker

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/keys"
	"github.com/picklock-dev/picklock/internal/base/tolerance"
)

// granted reports whether data on a server can stand for a successful acquire: its machine wrote a lock key during the
// call, still had one, or was handed one. Where the history does not show all writes, every acquire counts as granted.
func (tl *Timeline) granted(o *operation) bool {
	if tl.recordedEffects() && tl.worksAgain(o) {
		return tl.stillGranted(o)
	}
	return !tl.recordedEffects() || tl.wroteLockKey(o) || tl.keptLockKey(o) || tl.lostLockKey(o) || tl.handedOver(o)
}

// sentDuring lists the requests of its machine that were executed during a call.
func (tl *Timeline) sentDuring(o *operation) []int {
	all := tl.sent[tl.clients[o.client].node]
	return all[firstAfter(all, o.call):firstAfter(all, o.ret)]
}

// wroteLockKey reports whether the machine of a call wrote a lock key during it, and did not undo that. If the server
// answered the call, any other change may be the grant too, such as taking the last token from a list.
func (tl *Timeline) wroteLockKey(o *operation) bool {
	traffic := tl.Events[o.ret].Traffic
	answered := traffic == nil || !traffic.Unanswered
	var removed []keys.Slot
	for _, v := range slices.Backward(tl.index.By(tl.clients[o.client].node, o.call, o.ret)) {
		switch at := slices.Index(removed, v.Slot()); {
		case v.Gone && tl.ofAnotherThread(v.Position, o): // that undoes nothing of this call
		case v.Gone:
			removed = append(removed, v.Slot())
		case at < 0 && (answered || !v.Aside):
			return true
		case at >= 0 && v.Created:
			removed = slices.Delete(removed, at, at+1)
		}
	}
	return len(removed) > 0 && answered
}

// ofAnotherThread reports whether the request at a position is that of another thread than a call's.
func (tl *Timeline) ofAnotherThread(i int, o *operation) bool {
	id := tl.operationOf(&tl.Events[i], i)
	return id != none && tl.operations[id].client != o.client
}

// keptLockKey reports whether the machine of a call had a lock key from before, as for a re-entry or a handover among
// its threads. One that has expired counts until a call has failed, since the machine need not know; see ignoredHolder.
func (tl *Timeline) keptLockKey(o *operation) bool {
	node := tl.clients[o.client].node
	leased := func(v *keys.Version) bool { return expiresWithin(v, tl.Header.Lease) }
	own := tl.index.By(node, none, o.ret)
	// Among unknown keys, those with a lease are the lock, and the others its counters.
	if !tl.index.LockKnown() && slices.ContainsFunc(tl.index.All(), leased) {
		own = slices.DeleteFunc(slices.Clone(own), func(v *keys.Version) bool { return !v.Gone && !leased(v) })
	}
	own = keys.Latest(own)
	return slices.ContainsFunc(own, func(v *keys.Version) bool {
		unnoticed := v.Position == own[len(own)-1].Position && !tl.failedBetween(node, v.Position, o.call)
		return !v.Gone && (v.Expiry() >= tl.Events[o.call].Time || unnoticed)
	})
}

// lostLockKey reports whether a fault took a lock key that the machine of a call would still have, and the machine
// made the key anew. What it did with the new one says nothing of the old, on which another thread may rely.
func (tl *Timeline) lostLockKey(o *operation) bool {
	own := map[keys.Slot]*keys.Version{}
	for _, v := range tl.index.By(tl.clients[o.client].node, none, o.ret) {
		if old := own[v.Slot()]; old != nil && !old.Aside && !old.Gone && old.Expires > tl.Events[o.call].Time &&
			v.Created && tl.jumped(o.client, old.Request.Time, v.Request.Time) > 0 {
			return true
		}
		own[v.Slot()] = v
	}
	return false
}

// failedBetween reports whether an acquire or release on a machine returned without success between two positions.
func (tl *Timeline) failedBetween(node string, from, to int) bool {
	for i := from; i < to; i++ {
		if id := tl.operationAt(i); id != none && tl.Events[i].Node == node {
			if o := &tl.operations[id]; o.ret == i && o.lock != none && o.outcome() != history.OK {
				return true
			}
		}
	}
	return false
}

// handedOver reports whether another machine can have written a lock key for a call: by a release during it, or by
// any request since the caller's machine last wrote another key, such as a queue.
func (tl *Timeline) handedOver(o *operation) bool {
	node, from := tl.clients[o.client].node, o.call
	own := tl.sent[node][:firstAfter(tl.sent[node], o.ret)]
	queued := len(own) > 0 && tl.Events[own[len(own)-1]].Aside
	if queued {
		from = min(from, own[len(own)-1])
	}
	return slices.ContainsFunc(tl.index.Between(from, o.ret), func(v *keys.Version) bool {
		id := tl.operationOf(v.Request, v.Position)
		return v.Request.Node != node && !v.Aside && !v.Gone &&
			(queued || id == none || tl.operations[id].f() == history.Release)
	})
}

// failedOpen is the row that excuses an acquire without a grant, if the lock is declared to go on when a fault keeps
// the server from answering. It is nil after a refusal.
func (tl *Timeline) failedOpen(o *operation) *exemption {
	if tl.worksAgain(o) {
		return tl.failedOpenAgain(o)
	}
	if row := tl.rowFor(neverGranted, ""); row != nil && tl.affected(o) && tl.unanswered(o) {
		return row
	}
	return nil
}

// unanswered reports whether a request of a call failed for good. Traffic is that of the whole machine, so beside
// another call a repetition that succeeded proves nothing.
func (tl *Timeline) unanswered(o *operation) bool {
	call, traffic := &tl.Events[o.call], tl.Events[o.ret].Traffic
	beside := func(c *keys.Call) bool {
		return c.Node == call.Node && c.CallID != call.CallID && c.Begin < o.ret && o.call < c.End
	}
	return traffic != nil && (traffic.Unanswered || traffic.Disturbed && slices.ContainsFunc(tl.index.Calls(), beside))
}

// withoutGrant finds the acquires that succeeded without a grant. It is no fault if the lock says at once that the
// hold is over, but a deadline that was only assumed does not tell the application so.
func (tl *Timeline) withoutGrant(log *lockLog, f *findings) {
	for k := range log.holds {
		c := &log.holds[k]
		o := &tl.operations[c.acquire]
		if tl.end != none && o.ret > tl.end { // the recovery check has rules of its own
			break
		}
		// A deadline before the run began is recorded as its first nanosecond, since 0 means that there is none.
		over := c.empty() || c.deadline == time.Nanosecond
		if o.ret != c.start.position || over && (c.ending != EndsExpired || !tl.Events[o.ret].Assumed) ||
			tl.failedOpen(o) != nil {
			continue
		}
		v := Violation{Kind: KindUngranted, Key: log.key, From: c.start.time, To: c.start.time}
		if !tl.granted(o) {
			f.add(v, []int{o.call, o.ret}, []int{c.client}, "%s acquired %s at %s, although it had no lock key on the server",
				tl.name(c.client), log.key, c.start.time)
		} else if holder := tl.ignoredHolder(log, o); holder != nil {
			f.add(v, []int{tl.operations[holder.acquire].ret, o.call, o.ret}, []int{c.client, holder.client},
				"%s acquired %s again at %s, although its lease had ended and %s held the lock", tl.name(c.client), log.key,
				c.start.time, tl.name(holder.client))
		}
	}
}

// ignoredHolder finds a rival that held the lock throughout a re-entry which began after the caller's lease; nil if
// there is none. The workload does not rely on such a re-entry, but only by an assumed deadline, which an application
// does not have. The lock could know, unless a server has ended its lease early.
func (tl *Timeline) ignoredHolder(log *lockLog, o *operation) *claim {
	call, ret := &tl.Events[o.call], &tl.Events[o.ret]
	lease := cmp.Or(ret.Lease, tl.Header.Lease)
	// An assumed deadline is one margin before the end of the lease, and the lock may be wrong by another.
	if !ret.Assumed || call.Time <= ret.Deadline+2*tolerance.Clock(lease) || !tl.recordedEffects() || tl.permits() > 1 ||
		tl.jumped(o.client, ret.Deadline-lease, ret.Time) > 0 {
		return nil
	}
	for k := range log.claims {
		if c := &log.claims[k]; c.client != o.client && c.rivals(tl.accessOf(o)) &&
			c.start.before(tl.instantOf(o.call)) && tl.instantOf(o.ret).before(c.end) {
			return c
		}
	}
	return nil
}
