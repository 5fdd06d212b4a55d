package writes

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// revivals finds the holds that went on after another client had held the lock, although their holders could know by
// then: the lock stated a later deadline, or its loss signal was overdue. See lostExtensions for Extend.
func revivals(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) {
	reported := map[int]bool{} // by acquire
	for k := range log.Claims {
		c := &log.Claims[k]
		if !resumesByItself(tl, c) {
			continue
		}
		id := latestAcquire(tl, c)
		won := &tl.Operations[id]
		other := intervening(tl, log, won, c.Start.Position)
		if other == nil || reported[id] {
			continue
		}
		reported[id] = true
		v := findings.Violation{Kind: findings.KindLostExtended, Key: log.Key, From: other.Start.Time, To: c.Start.Time}
		events, clients := []int{won.Ret, tl.Operations[other.Acquire].Ret}, []int{c.Client, other.Client}
		if statedDeadline(tl, c) {
			f.Add(v, append(events, c.Start.Position), clients, "%s was given a later deadline for %s at %s, although %s "+
				"had acquired it at %s", tl.ClientName(c.Client), log.Key, v.To, tl.ClientName(other.Client), v.From)
			continue
		}
		v.Kind, v.To = findings.KindLossUnsignalled, c.End.Time
		f.Add(v, append(events, c.End.Position), clients, "%s held %s until %s without a loss signal, although %s had "+
			"acquired it at %s; the signal was due by %s", tl.ClientName(c.Client), log.Key, v.To, tl.ClientName(other.Client),
			v.From,
			c.Start.Time)
	}
}

func statedDeadline(tl *timeline.Timeline, c *timeline.Claim) bool {
	return tl.Events[tl.Operations[c.Acquire].Ret].Deadline != 0
}

// resumesByItself reports whether a claim continues a hold without a call, by the word or the silence of the lock.
func resumesByItself(tl *timeline.Timeline, c *timeline.Claim) bool {
	switch {
	case c.End.Time <= c.Start.Time:
		return false
	case statedDeadline(tl, c):
		e := &tl.Events[c.Start.Position]
		return e.F == history.Renew && !e.Assumed
	}
	// Older histories date a signal by when its holder looked, which it does not inside a call or for another hold.
	signals := tl.Events[tl.Operations[c.Acquire].Ret].Notifies
	later := tl.Operations[c.Acquire:]
	return c.Continued && signals && !tl.SeveralHolds && !slices.ContainsFunc(later, func(o timeline.Operation) bool {
		return o.Client == c.Client && o.Call <= c.Start.Position && (o.Ret == none || tl.Events[o.Ret].Time >= c.End.Time)
	})
}

// latestAcquire is the last successful acquire of a hold up to the start of one of its claims.
func latestAcquire(tl *timeline.Timeline, c *timeline.Claim) int {
	latest := c.Acquire
	for id := c.Acquire; id < len(tl.Operations) && tl.Operations[id].Call < c.Start.Position; id++ {
		if o := &tl.Operations[id]; o.Client == c.Client && o.Acquires() && o.Outcome() == history.OK &&
			o.Lock == tl.Operations[c.Acquire].Lock && tl.NumberOf(o) == c.Number {
			latest = id
		}
	}
	return latest
}

// foreignRenewals finds the renewals of a former holder that set the TTL of a lock key which its successor had created.
func foreignRenewals(tl *timeline.Timeline, f *findings.List) {
	if !tl.RecordedEffects() || !tl.Owners.KeysKnown() || tl.Permits() > 1 {
		return
	}
	reported := map[int]bool{} // by the position of the request that created the key
	for renewed, created := range tl.Owners.ForeignTTLs() {
		if !tl.Owners.OnSamePrimary(renewed, created) {
			continue // two primaries can each have a key of that name
		}
		reported[created] = reported[created] || foreignRenewal(tl, renewed, created, f)
	}
}

// foreignRenewal reports the request at a position if it renews a hold that is older than the key, and the acquire that
// created the key excludes that hold.
func foreignRenewal(tl *timeline.Timeline, i, created int, f *findings.List) bool {
	e := &tl.Events[i]
	id, theirs := tl.OperationOf(e, i), tl.OperationOf(&tl.Events[created], created)
	if id == none || theirs == none {
		return false
	}
	own, rival := &tl.Operations[id], &tl.Operations[theirs]
	won := func(o *timeline.Operation) bool { return o.Acquires() && o.Outcome() == history.OK }
	if !won(rival) || rival.Ret < created || rival.Ret > i || !tl.AccessOf(own).Rivals(tl.AccessOf(rival)) ||
		own.F() != history.Extend && (!won(own) || own.Ret > created) || calledAgain(tl, own, created, i) {
		return false
	}
	if own.Acquires() && e.Time-e.Wait < tl.Events[own.Ret].Time {
		return false // a late request of the acquire itself is no renewal
	}
	key := tl.Locks[rival.Lock].Key
	f.Add(findings.Violation{Kind: findings.KindForeignRenewal, Key: key, From: e.Time, To: e.Time},
		[]int{created, rival.Ret, i},
		[]int{own.Client, rival.Client}, "at %s a renewal by %s set the TTL of the key with which %s had acquired %s",
		e.Time, tl.ClientName(own.Client), tl.ClientName(rival.Client), key)
	return true
}

// calledAgain reports whether a machine was in an acquire between two positions. Then it may have a share in a key.
func calledAgain(tl *timeline.Timeline, of *timeline.Operation, from, to int) bool {
	return slices.ContainsFunc(tl.Operations, func(o timeline.Operation) bool {
		return o.Acquires() && tl.Clients[o.Client].Machine == tl.Clients[of.Client].Machine && o.Call < to &&
			(o.Ret == none || o.Ret > from)
	})
}
