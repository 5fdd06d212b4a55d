package exclusion

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/internal/threshold"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// This file says when a lease ran out by the lock's own neglect, although a fault had come before.

// StoppedRenewing finds the lease that had run out when a rival came, if its holder is never told of a loss and had
// not tried to write since.
func StoppedRenewing(tl *timeline.Timeline, c *timeline.Claim, rival time.Duration) (ownership.Lease, bool) {
	r := relianceOn(tl, c, nil)
	if r.learns != neverTold || overdueAmong(rival, c) != nil { // a fault kept that one from renewing
		return lease{}, false
	}
	for _, l := range leasesOf(tl, r) {
		if l.Write != none && l.Lapse <= rival && rival <= l.End && !wroteAgain(tl, tl.Clients[c.Client].Node, l.Set, rival) {
			return l, true
		}
	}
	return lease{}, false
}

// GiveUp reports whether a lease ran out because the lock had stopped trying: the faults were over with time to spare,
// and yet it sent nothing for a whole lease.
func (rule *Rule) gaveUp(tl *timeline.Timeline, r *reliance, l lease, during []obstacle) bool {
	busy := slices.Clone(during)
	for _, a := range attempts(tl, r) {
		busy = append(busy, obstacle{from: a.Sent, to: a.Ended})
	}
	busy = append(busy, obstacle{from: l.End})
	slices.SortStableFunc(busy, func(x, y obstacle) int { return cmp.Compare(x.from, y.from) })
	idle := l.Sent
	for _, next := range busy {
		if min(next.from, l.End)-idle >= r.lease+tl.Recovery {
			return idle+rule.renewalRoom(tl, r.lease) < l.Lapse
		}
		idle = max(idle, next.to)
	}
	return false
}

// hadTime reports whether a lease ran out although the lock was connected to its server again, with nothing in its way,
// for long enough to renew it. What it sent in that time does not matter, since none of it was a renewal that worked.
func (rule *Rule) hadTime(tl *timeline.Timeline, r *reliance, l lease, during []obstacle) bool {
	free := l.Set
	for _, o := range during {
		if o.from < l.Lapse {
			free = max(free, o.to)
		}
	}
	spare, connected, freeHere := time.Duration(0), false, free
	for _, a := range attempts(tl, r) {
		if connected && a.Sent >= l.Lapse {
			break
		}
		// A lock may ask its servers in turn, so the time of a request to any of them is not spare.
		if spare += max(min(a.Sent, l.Lapse)-free, 0); a.Dial {
			spare = 0 // a client library chooses when it connects again
		}
		ended := cmp.Or(a.Ended, timeline.Never.Time)
		if free = max(free, ended); a.Server != l.Slot.Server {
			continue
		}
		if a.Dial || a.Sent >= freeHere {
			connected = !a.Dial && !a.Failed
		}
		freeHere = max(freeHere, ended)
	}
	spare += max(l.Lapse-free, 0)
	needed := max(rule.renewalRoom(tl, r.lease), r.lease/threshold.SlowestPacePart) + tl.Recovery
	return connected && spare > needed && (l.Dated || ranOutUnwritten(tl, r, l, during))
}

// ranOutUnwritten reports whether a lease without a TTL is known to have run out. The lock keeps such a lease by
// writing its key, and yet its machine wrote nothing to that server until a rival came. Since the lease may be longer
// than declared, no fault must have begun after its declared end either.
func ranOutUnwritten(tl *timeline.Timeline, r *reliance, l lease, during []obstacle) bool {
	k := slices.IndexFunc(r.contests, func(at time.Duration) bool { return at >= l.Lapse })
	if k < 0 || l.Write == none || !tl.RecordedEffects() {
		return false
	}
	rival := r.contests[k]
	writes := tl.Owners.RequestsBetween(tl.Clients[r.Client].Node, l.Set+tolerance.Clock(r.lease), rival)
	return !slices.ContainsFunc(writes, func(i int) bool { return tl.Events[i].Server == l.Slot.Server }) &&
		!slices.ContainsFunc(during, func(o obstacle) bool { return l.Lapse <= o.from && o.from <= rival }) &&
		renewsByWriting(tl, l.Slot.Key)
}

// renewsByWriting reports whether some hold of the run has written a key again within its lease.
func renewsByWriting(tl *timeline.Timeline, key string) bool {
	for _, log := range tl.Locks {
		for k := range log.Holds {
			if slices.ContainsFunc(leasesOf(tl, relianceOn(tl, &log.Holds[k], nil)), func(l lease) bool {
				return l.Slot.Key == key && l.RenewedInTime()
			}) {
				return true
			}
		}
	}
	return false
}

// renewalRoom is the time in which a renewal is due.
func (rule *Rule) renewalRoom(tl *timeline.Timeline, length time.Duration) time.Duration {
	pace := rule.renewalPace(tl, length)
	return pace + pace/threshold.RenewalSlackPart
}

// renewalPace is the longest time that the lock has let pass between two renewals with no fault in its way. If it has
// shown none, it is the longest that leaves room for a second attempt.
func (rule *Rule) renewalPace(tl *timeline.Timeline, length time.Duration) time.Duration {
	if rule.pace == 0 {
		rule.pace = longestRenewalPause(tl)
	}
	if rule.pace == none {
		return length / threshold.SlowestPacePart
	}
	return rule.pace
}

// longestRenewalPause is none if no lease was renewed without a fault in its way.
func longestRenewalPause(tl *timeline.Timeline) time.Duration {
	longest := time.Duration(none)
	for _, log := range tl.Locks {
		for k := range log.Holds {
			r := relianceOn(tl, &log.Holds[k], nil)
			for _, l := range leasesOf(tl, r) {
				if l.RenewedInTime() && l.End-l.Set > max(longest, 0) && len(obstacles(tl, r, l)) == 0 {
					longest = l.End - l.Set
				}
			}
		}
	}
	return longest
}
