package checker

import (
	"slices"
	"sort"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/keys"
	"github.com/picklock-dev/picklock/internal/base/tolerance"
)

// lease is one lease of one key that a hold rests on, from a write to the next.
type lease struct {
	write     int // position of the request; none if the history does not show it
	slot      keys.Slot
	sent, set time.Duration // when the request was sent, and executed
	lapse     time.Duration // the earliest time at which it can run out
	end       time.Duration // when the holder next wrote the key, or the hold ended
	renewed   bool          // by a write
	dated     bool          // by a TTL or a session, and not only by the declared lease
}

func (l lease) renewedInTime() bool { return l.renewed && l.end < l.lapse }

// sentBetween lists the requests of a machine that were executed between two times.
func (tl *Timeline) sentBetween(node string, from, to time.Duration) []int {
	all := tl.sent[node]
	all = all[sort.Search(len(all), func(k int) bool { return tl.Events[all[k]].Time >= from }):]
	return all[:sort.Search(len(all), func(k int) bool { return tl.Events[all[k]].Time > to })]
}

// recordedEffects reports whether the history has the Effect of every write.
func (tl *Timeline) recordedEffects() bool {
	return tl.Header.Checks != nil && tl.Header.Checks.Effects
}

func (tl *Timeline) sessionLease() bool {
	return tl.Header.Checks != nil && tl.Header.Checks.SessionLease
}

// expiresWithin reports whether a write left a key with a TTL of at most a lease. A longer one only removes garbage.
func expiresWithin(v *keys.Version, length time.Duration) bool {
	return v.Expiry() <= v.Request.Time+length+tolerance.Clock(length)
}

// leasesOf lists the leases of a hold. They include those of keys that its machine had written before, such as a
// session's. In doubt a lease is taken to end sooner than it did.
func (tl *Timeline) leasesOf(r *reliance) (all []lease) {
	o := &tl.operations[r.acquire]
	called, session := tl.calledAt(o), false
	for _, i := range tl.sentBetween(tl.clients[r.client].node, called-r.lease, r.end.time) {
		e := &tl.Events[i]
		session = session || keys.OnZooKeeper(e)
		if i > o.call && keys.OnZooKeeper(e) && endsSession(e) {
			all = append(all, lease{
				write: none, slot: keys.Slot{Server: e.Command}, sent: e.Time - r.lease, set: called, lapse: e.Time,
				end: r.end.time,
			})
		} else if i < o.call || tl.mayRenew(i, r) {
			all = tl.afterWrite(all, i, r)
		}
	}
	all = slices.DeleteFunc(all, func(l lease) bool { return l.end <= r.start.time || l.set < called && l.lapse < called })
	if slices.ContainsFunc(all, func(l lease) bool { return l.dated }) {
		return slices.DeleteFunc(all, func(l lease) bool { return !l.dated })
	}
	// The lease may be that of a key which the history does not show.
	older := tl.sessionLease()
	if !session && (len(all) == 0 || older || tl.recordedEffects() && !tl.index.LockKnown()) {
		unseen := lease{write: none, sent: called - r.lease, set: called, lapse: r.start.time, end: r.end.time}
		if older {
			unseen.set = unseen.sent
		}
		all = append(all, unseen)
	}
	return all
}

// afterWrite ends the leases of the keys that the request at a position wrote, and adds their next ones.
func (tl *Timeline) afterWrite(all []lease, i int, r *reliance) []lease {
	e := &tl.Events[i]
	for _, k := range tl.index.At(i) {
		next := lease{write: i, slot: k.Slot(), sent: e.Time - e.Wait, set: e.Time, end: r.end.time}
		if next.dated = expiresWithin(k, r.lease); k.Aside || k.Ephemeral || next.dated && !k.Leased {
			continue
		}
		for n := len(all) - 1; n >= 0; n-- {
			if all[n].slot == next.slot {
				all[n].end, all[n].renewed = min(all[n].end, e.Time), !k.Gone
				break
			}
		}
		if next.lapse = next.sent + r.lease; next.dated {
			next.lapse = min(next.lapse, k.Expires)
		}
		if next.lapse -= tolerance.Clock(r.lease); !k.Gone {
			all = append(all, next)
		}
	}
	return all
}

// mayRenew reports whether the request at a position was sent for a hold: by its acquire, by Extend, or in the
// background. A re-entry or another thread may write to the same key without prolonging this hold.
func (tl *Timeline) mayRenew(i int, r *reliance) bool {
	e := &tl.Events[i]
	id := tl.operationOf(e, i)
	if id == none {
		return e.Owner == "" || e.Owner == tl.clients[r.client].owner
	}
	o := &tl.operations[id]
	return o.client == r.client && tl.numberOf(o) == r.number && (id <= r.acquire || o.f() == history.Extend)
}

// operationOf is the call that the request at a position names; none if it names none.
func (tl *Timeline) operationOf(e *history.Event, i int) int {
	if call := tl.positionOf(e.Call, i); e.Call != 0 && call != none {
		return tl.operationAt(call)
	}
	return none
}
