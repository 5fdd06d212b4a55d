package checker

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
)

// loss says that a fault has cost a holder its lease.
type loss struct {
	at  time.Duration // the earliest time at which the lease can have ended
	row *exemption
	// Of a lease that the server ended early: that event, and the deadlines after the one that it broke.
	end   *impact.EarlyEnd
	later []promise
	// minor says that the hold could do without that server. Calls may fail for such a loss, but no rival gets in.
	minor bool
	// limit ends the excuse of a holder that is never told; nil = nothing does.
	limit *Overdue
}

// losses lists what faults have cost a hold. A deadline comes before the regular end of its lease, so a holder that
// has one can lose only by an early end.
func (tl *Timeline) losses(r *reliance) []loss {
	if r.learns == byDeadline {
		return tl.brokenPromises(r)
	}
	leases := tl.leasesOf(r)
	return append(tl.shortenedLeases(r, leases), tl.lapses(r, leases)...)
}

// rowOf finds the row that excuses an early end; nil if the lock has to survive it.
func (tl *Timeline) rowOf(e *impact.EarlyEnd) *exemption { return tl.rowFor(cutsShort, e.Kind) }

// earlyEndsFor yields the early ends of a client's leases between two times. For none, they are those of all leases.
func (tl *Timeline) earlyEndsFor(c int, from, to time.Duration) iter.Seq[*impact.EarlyEnd] {
	return func(yield func(*impact.EarlyEnd) bool) {
		for _, e := range tl.earlyEnds {
			reaches := e.ReachesAll() || c != none && e.Reaches(tl.clients[c].node)
			if reaches && from <= e.Time && e.Time <= to && !yield(e) {
				return
			}
		}
	}
}

// jumped is by how much servers shortened the leases of a client between two times.
func (tl *Timeline) jumped(c int, from, to time.Duration) (by time.Duration) {
	for e := range tl.earlyEndsFor(c, from, to) {
		by += e.By
	}
	return by
}

// rolledBack reports whether a client's server can have gone back to an earlier state between two times. Only then can
// it still know of a hold that a rival has interrupted.
func (tl *Timeline) rolledBack(c int, from, to time.Duration) bool {
	for e := range tl.earlyEndsFor(c, from, to) {
		if e.RollsBack {
			return true
		}
	}
	return false
}

// brokenPromises finds the deadlines that a server did not keep, unless a renewal came in time.
func (tl *Timeline) brokenPromises(r *reliance) (losses []loss) {
	for e := range tl.earlyEndsFor(r.client, math.MinInt64, r.end.time) {
		for k, p := range r.promises {
			if e.Time < p.began {
				continue
			}
			at := max(e.Time, p.at.time, p.deadline-tl.jumped(r.client, p.began, e.Time))
			l := loss{at: at, row: tl.rowOf(e), end: e, later: r.promises[k+1:]}
			if len(l.later) == 0 || l.at <= l.later[0].at.time {
				losses = append(losses, l)
			}
		}
	}
	return losses
}

// shortenedLeases finds the leases that a server ended early. A step of its clock takes only a part of one.
func (tl *Timeline) shortenedLeases(r *reliance, leases []lease) (losses []loss) {
	if len(r.promises) == 0 {
		return nil
	}
	began := r.promises[0].began
	for _, l := range leases {
		if l.Write != none || tl.sessionLease() || l.Session {
			began = min(began, l.Set)
		}
	}
	for e := range tl.earlyEndsFor(r.client, began, r.end.time) {
		at := e.Time
		if e.Kind == history.FaultClockStep && len(leases) > 0 {
			at = never.time
			for _, l := range leases {
				if end := l.Lapse - tl.jumped(r.client, l.Set, e.Time); l.Set <= e.Time && max(end, e.Time) <= l.End {
					at = min(at, max(end, e.Time))
				}
			}
		}
		if at != never.time {
			losses = append(losses, loss{at: max(at, r.start.time), row: tl.rowOf(e), end: e})
		}
	}
	return losses
}

// lapses finds the leases that ran out because a fault kept the lock from renewing them. A loss signal has to come in
// time whatever the network does, so with one only a freeze counts.
func (tl *Timeline) lapses(r *reliance, leases []lease) (losses []loss) {
	servers := map[string]bool{}
	for _, l := range leases {
		if l.Lapse >= l.End {
			continue
		}
		during := tl.obstacles(r, l)
		if len(during) == 0 || r.learns == neverTold && (tl.gaveUp(r, l, during) || tl.hadTime(r, l, during)) {
			continue
		}
		longest := slices.MaxFunc(during, func(x, y obstacle) int { return cmp.Compare(x.to-x.from, y.to-y.from) })
		how := obstructs
		if longest.frozen {
			how = freezes
		} else if tl.outlivedSession(r, l) {
			continue
		}
		if row := tl.rowFor(how, longest.kind); row != nil {
			lapse := loss{at: max(l.Lapse, during[0].from), row: row}
			if how == obstructs {
				lapse.limit = tl.limitOf(r, l, during)
			}
			losses = append(losses, lapse)
			servers[l.Slot.Server] = true
		}
	}
	// A lease that the history does not show has no server, and may be on all of them.
	if len(losses) > 0 && r.learns == neverTold && !servers[""] && tl.keptMajority(r, leases, servers) {
		for i := range losses {
			losses[i].minor = true
		}
	}
	return losses
}

// keptMajority reports whether a hold would still have had a majority without some servers. Only a renewal shows that
// a key is the hold's, and not what an earlier attempt has left.
func (tl *Timeline) keptMajority(r *reliance, leases []lease, without map[string]bool) bool {
	if tl.Header.Checks == nil || tl.Header.Checks.Servers < 2 {
		return false
	}
	kept := map[string]bool{}
	for _, l := range leases {
		if l.Set <= r.start.time && l.RenewedInTime() && !without[l.Slot.Server] {
			kept[l.Slot.Server] = true
		}
	}
	return 2*len(kept) > tl.Header.Checks.Servers
}
