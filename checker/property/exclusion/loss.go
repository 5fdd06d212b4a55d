package exclusion

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// loss says that a fault has cost a holder its lease.
type loss struct {
	at  time.Duration // the earliest time at which the lease can have ended
	row *Exemption
	// Of a lease that the server ended early: that event, and the deadlines after the one that it broke.
	end   *impact.EarlyEnd
	later []timeline.Promise
	// minor says that the hold could do without that server. Calls may fail for such a loss, but no rival gets in.
	minor bool
	// limit ends the excuse of a holder that is never told; nil = nothing does.
	limit *timeline.Overdue
}

// losses lists what faults have cost a hold. A deadline comes before the regular end of its lease, so a holder that
// has one can lose only by an early end.
func (rule *Rule) losses(tl *timeline.Timeline, r *reliance) []loss {
	if r.learns == byDeadline {
		return brokenPromises(tl, r)
	}
	leases := leasesOf(tl, r)
	return append(shortenedLeases(tl, r, leases), rule.lapses(tl, r, leases)...)
}

// RowOf finds the row that excuses an early end; nil if the lock has to survive it.
func RowOf(tl *timeline.Timeline, e *impact.EarlyEnd) *Exemption {
	return rowFor(tl, cutsShort, e.Kind)
}

// brokenPromises finds the deadlines that a server did not keep, unless a renewal came in time.
func brokenPromises(tl *timeline.Timeline, r *reliance) (losses []loss) {
	for e := range tl.EarlyEndsFor(r.Client, math.MinInt64, r.End.Time) {
		for k, p := range r.promises {
			if e.Time < p.Began {
				continue
			}
			at := max(e.Time, p.At.Time, p.Deadline-tl.Jumped(r.Client, p.Began, e.Time))
			l := loss{at: at, row: RowOf(tl, e), end: e, later: r.promises[k+1:]}
			if len(l.later) == 0 || l.at <= l.later[0].At.Time {
				losses = append(losses, l)
			}
		}
	}
	return losses
}

// shortenedLeases finds the leases that a server ended early. A step of its clock takes only a part of one.
func shortenedLeases(tl *timeline.Timeline, r *reliance, leases []lease) (losses []loss) {
	if len(r.promises) == 0 {
		return nil
	}
	began := r.promises[0].Began
	for _, l := range leases {
		if l.Write != none || sessionLease(tl) || l.Session {
			began = min(began, l.Set)
		}
	}
	for e := range tl.EarlyEndsFor(r.Client, began, r.End.Time) {
		at := e.Time
		if e.Kind == history.FaultClockStep && len(leases) > 0 {
			at = timeline.Never.Time
			for _, l := range leases {
				if end := l.Lapse - tl.Jumped(r.Client, l.Set, e.Time); l.Set <= e.Time && max(end, e.Time) <= l.End {
					at = min(at, max(end, e.Time))
				}
			}
		}
		if at != timeline.Never.Time {
			losses = append(losses, loss{at: max(at, r.Start.Time), row: RowOf(tl, e), end: e})
		}
	}
	return losses
}

// lapses finds the leases that ran out because a fault kept the lock from renewing them. A loss signal has to come in
// time whatever the network does, so with one only a freeze counts.
func (rule *Rule) lapses(tl *timeline.Timeline, r *reliance, leases []lease) (losses []loss) {
	servers := map[string]bool{}
	for _, l := range leases {
		if l.Lapse >= l.End {
			continue
		}
		during := obstacles(tl, r, l)
		if len(during) == 0 || r.learns == neverTold && (rule.gaveUp(tl, r, l, during) || rule.hadTime(tl, r, l, during)) {
			continue
		}
		longest := slices.MaxFunc(during, func(x, y obstacle) int { return cmp.Compare(x.to-x.from, y.to-y.from) })
		how := obstructs
		if longest.frozen {
			how = freezes
		} else if outlivedSession(tl, r, l) {
			continue
		}
		if row := rowFor(tl, how, longest.kind); row != nil {
			lapse := loss{at: max(l.Lapse, during[0].from), row: row}
			if how == obstructs {
				lapse.limit = limitOf(tl, r, l, during)
			}
			losses = append(losses, lapse)
			servers[l.Slot.Server] = true
		}
	}
	// A lease that the history does not show has no server, and may be on all of them.
	if len(losses) > 0 && r.learns == neverTold && !servers[""] && keptMajority(tl, r, leases, servers) {
		for i := range losses {
			losses[i].minor = true
		}
	}
	return losses
}

// keptMajority reports whether a hold would still have had a majority without some servers. Only a renewal shows that
// a key is the hold's, and not what an earlier attempt has left.
func keptMajority(tl *timeline.Timeline, r *reliance, leases []lease, without map[string]bool) bool {
	if tl.Header.Checks == nil || tl.Header.Checks.Servers < 2 {
		return false
	}
	kept := map[string]bool{}
	for _, l := range leases {
		if l.Set <= r.Start.Time && l.RenewedInTime() && !without[l.Slot.Server] {
			kept[l.Slot.Server] = true
		}
	}
	return 2*len(kept) > tl.Header.Checks.Servers
}
