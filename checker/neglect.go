package checker

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
)

// This file says when a lease ran out by the lock's own neglect, although a fault had come before.

// gaveUp reports whether a lease ran out because the lock had stopped trying: the faults were over with time to spare,
// and yet it sent nothing for a whole lease.
func (tl *Timeline) gaveUp(r *reliance, l lease, during []obstacle) bool {
	busy := slices.Clone(during)
	for _, a := range tl.attempts(r) {
		busy = append(busy, obstacle{from: a.Sent, to: a.Ended})
	}
	busy = append(busy, obstacle{from: l.End})
	slices.SortStableFunc(busy, func(x, y obstacle) int { return cmp.Compare(x.from, y.from) })
	idle := l.Sent
	for _, next := range busy {
		if min(next.from, l.End)-idle >= r.lease+tl.recovery {
			return idle+tl.renewalRoom(r.lease) < l.Lapse
		}
		idle = max(idle, next.to)
	}
	return false
}

// hadTime reports whether a lease ran out although the lock was connected to its server again, with nothing in its way,
// for long enough to renew it. What it sent in that time does not matter, since none of it was a renewal that worked.
func (tl *Timeline) hadTime(r *reliance, l lease, during []obstacle) bool {
	free := l.Set
	for _, o := range during {
		if o.from < l.Lapse {
			free = max(free, o.to)
		}
	}
	spare, connected, freeHere := time.Duration(0), false, free
	for _, a := range tl.attempts(r) {
		if connected && a.Sent >= l.Lapse {
			break
		}
		// A lock may ask its servers in turn, so the time of a request to any of them is not spare.
		if spare += max(min(a.Sent, l.Lapse)-free, 0); a.Dial {
			spare = 0 // a client library chooses when it connects again
		}
		ended := cmp.Or(a.Ended, never.time)
		if free = max(free, ended); a.Server != l.Slot.Server {
			continue
		}
		if a.Dial || a.Sent >= freeHere {
			connected = !a.Dial && !a.Failed
		}
		freeHere = max(freeHere, ended)
	}
	spare += max(l.Lapse-free, 0)
	needed := max(tl.renewalRoom(r.lease), r.lease/slowestPacePart) + tl.recovery
	return connected && spare > needed && (l.Dated || tl.ranOutUnwritten(r, l, during))
}

// ranOutUnwritten reports whether a lease without a TTL is known to have run out. The lock keeps such a lease by
// writing its key, and yet its machine wrote nothing to that server until a rival came. Since the lease may be longer
// than declared, no fault must have begun after its declared end either.
func (tl *Timeline) ranOutUnwritten(r *reliance, l lease, during []obstacle) bool {
	k := slices.IndexFunc(r.contests, func(at time.Duration) bool { return at >= l.Lapse })
	if k < 0 || l.Write == none || !tl.recordedEffects() {
		return false
	}
	rival := r.contests[k]
	writes := tl.owners.RequestsBetween(tl.clients[r.client].node, l.Set+tolerance.Clock(r.lease), rival)
	return !slices.ContainsFunc(writes, func(i int) bool { return tl.Events[i].Server == l.Slot.Server }) &&
		!slices.ContainsFunc(during, func(o obstacle) bool { return l.Lapse <= o.from && o.from <= rival }) &&
		tl.renewsByWriting(l.Slot.Key)
}

// renewsByWriting reports whether some hold of the run has written a key again within its lease.
func (tl *Timeline) renewsByWriting(key string) bool {
	for _, log := range tl.locks {
		for k := range log.holds {
			if slices.ContainsFunc(tl.leasesOf(tl.relianceOn(&log.holds[k], nil)), func(l lease) bool {
				return l.Slot.Key == key && l.RenewedInTime()
			}) {
				return true
			}
		}
	}
	return false
}

// renewalRoom is the time in which a renewal is due.
func (tl *Timeline) renewalRoom(length time.Duration) time.Duration {
	pace := tl.renewalPace(length)
	return pace + pace/renewalSlackPart
}

// renewalPace is the longest time that the lock has let pass between two renewals with no fault in its way. If it has
// shown none, it is the longest that leaves room for a second attempt.
func (tl *Timeline) renewalPace(length time.Duration) time.Duration {
	if tl.pace == 0 {
		tl.pace = tl.longestRenewalPause()
	}
	if tl.pace == none {
		return length / slowestPacePart
	}
	return tl.pace
}

// longestRenewalPause is none if no lease was renewed without a fault in its way.
func (tl *Timeline) longestRenewalPause() time.Duration {
	longest := time.Duration(none)
	for _, log := range tl.locks {
		for k := range log.holds {
			r := tl.relianceOn(&log.holds[k], nil)
			for _, l := range tl.leasesOf(r) {
				if l.RenewedInTime() && l.End-l.Set > max(longest, 0) && len(tl.obstacles(r, l)) == 0 {
					longest = l.End - l.Set
				}
			}
		}
	}
	return longest
}
