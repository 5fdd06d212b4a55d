package checker

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
)

// revivals finds the holds that went on after another client had held the lock, although their holders could know by
// then: the lock stated a later deadline, or its loss signal was overdue. See lostExtensions for Extend.
func (tl *Timeline) revivals(log *lockLog, f *findings) {
	reported := map[int]bool{} // by acquire
	for k := range log.claims {
		c := &log.claims[k]
		if !tl.resumesByItself(c) {
			continue
		}
		id := tl.latestAcquire(c)
		won := &tl.operations[id]
		other := tl.intervening(log, won, c.start.position)
		if other == nil || reported[id] {
			continue
		}
		reported[id] = true
		v := Violation{Kind: KindLostExtended, Key: log.key, From: other.start.time, To: c.start.time}
		events, clients := []int{won.ret, tl.operations[other.acquire].ret}, []int{c.client, other.client}
		if tl.statedDeadline(c) {
			f.add(v, append(events, c.start.position), clients, "%s was given a later deadline for %s at %s, although %s "+
				"had acquired it at %s", tl.name(c.client), log.key, v.To, tl.name(other.client), v.From)
			continue
		}
		v.Kind, v.To = KindLossUnsignalled, c.end.time
		f.add(v, append(events, c.end.position), clients, "%s held %s until %s without a loss signal, although %s had "+
			"acquired it at %s; the signal was due by %s", tl.name(c.client), log.key, v.To, tl.name(other.client), v.From,
			c.start.time)
	}
}

func (tl *Timeline) statedDeadline(c *claim) bool {
	return tl.Events[tl.operations[c.acquire].ret].Deadline != 0
}

// resumesByItself reports whether a claim continues a hold without a call, by the word or the silence of the lock.
func (tl *Timeline) resumesByItself(c *claim) bool {
	switch {
	case c.end.time <= c.start.time:
		return false
	case tl.statedDeadline(c):
		e := &tl.Events[c.start.position]
		return e.F == history.Renew && !e.Assumed
	}
	// Older histories date a signal by when its holder looked, which it does not inside a call or for another hold.
	signals := tl.Events[tl.operations[c.acquire].ret].Notifies
	later := tl.operations[c.acquire:]
	return c.continued && signals && !tl.severalHolds && !slices.ContainsFunc(later, func(o operation) bool {
		return o.client == c.client && o.call <= c.start.position && (o.ret == none || tl.Events[o.ret].Time >= c.end.time)
	})
}

// latestAcquire is the last successful acquire of a hold up to the start of one of its claims.
func (tl *Timeline) latestAcquire(c *claim) int {
	latest := c.acquire
	for id := c.acquire; id < len(tl.operations) && tl.operations[id].call < c.start.position; id++ {
		if o := &tl.operations[id]; o.client == c.client && o.acquires() && o.outcome() == history.OK &&
			o.lock == tl.operations[c.acquire].lock && tl.numberOf(o) == c.number {
			latest = id
		}
	}
	return latest
}

// foreignRenewals finds the renewals of a former holder that set the TTL of a lock key which its successor had created.
func (tl *Timeline) foreignRenewals(f *findings) {
	if !tl.recordedEffects() || !tl.owners.KeysKnown() || tl.permits() > 1 {
		return
	}
	reported := map[int]bool{} // by the position of the request that created the key
	for renewed, created := range tl.owners.ForeignTTLs() {
		if !tl.owners.OnSamePrimary(renewed, created) {
			continue // two primaries can each have a key of that name
		}
		reported[created] = reported[created] || tl.foreignRenewal(renewed, created, f)
	}
}

// foreignRenewal reports the request at a position if it renews a hold that is older than the key, and the acquire that
// created the key excludes that hold.
func (tl *Timeline) foreignRenewal(i, created int, f *findings) bool {
	e := &tl.Events[i]
	id, theirs := tl.operationOf(e, i), tl.operationOf(&tl.Events[created], created)
	if id == none || theirs == none {
		return false
	}
	own, rival := &tl.operations[id], &tl.operations[theirs]
	won := func(o *operation) bool { return o.acquires() && o.outcome() == history.OK }
	if !won(rival) || rival.ret < created || rival.ret > i || !tl.accessOf(own).rivals(tl.accessOf(rival)) ||
		own.f() != history.Extend && (!won(own) || own.ret > created) || tl.calledAgain(own, created, i) {
		return false
	}
	if own.acquires() && e.Time-e.Wait < tl.Events[own.ret].Time {
		return false // a late request of the acquire itself is no renewal
	}
	key := tl.locks[rival.lock].key
	f.add(Violation{Kind: KindForeignRenewal, Key: key, From: e.Time, To: e.Time}, []int{created, rival.ret, i},
		[]int{own.client, rival.client}, "at %s a renewal by %s set the TTL of the key with which %s had acquired %s",
		e.Time, tl.name(own.client), tl.name(rival.client), key)
	return true
}

// calledAgain reports whether a machine was in an acquire between two positions. Then it may have a share in a key.
func (tl *Timeline) calledAgain(of *operation, from, to int) bool {
	return slices.ContainsFunc(tl.operations, func(o operation) bool {
		return o.acquires() && tl.clients[o.client].machine == tl.clients[of.client].machine && o.call < to &&
			(o.ret == none || o.ret > from)
	})
}
