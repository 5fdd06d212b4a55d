package checker

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// loss says that a fault has cost a holder its lease.
type loss struct {
	at  time.Duration // the earliest time at which the lease can have ended
	row *exemption
	// Of a lease that the server ended early: that event, and the deadlines after the one that it broke.
	jump  *history.Event
	later []promise
	// minor says that the hold could do without that server. Calls may fail for such a loss, but no rival gets in.
	minor bool
}

// losses lists what faults have cost a hold. A deadline comes before the regular end of its lease, so a holder that
// has one can lose only by an early end.
func (tl *Timeline) losses(r *reliance) []loss {
	if r.learns == byDeadline {
		return tl.brokenPromises(r)
	}
	leases := tl.leasesOf(r)
	return append(tl.earlyEnds(r, leases), tl.lapses(r, leases)...)
}

// rowOf finds the row that excuses a LeaseClock event; nil if the lock has to survive it. Histories without typed
// faults only tell a failover apart.
func (tl *Timeline) rowOf(e *history.Event) *exemption {
	switch {
	case e.Fault != nil:
		return tl.rowFor(cutsShort, e.Fault.Kind)
	case e.Command == history.CommandRestart:
		return tl.rowFor(cutsShort, history.FaultFailOver)
	}
	return tl.rowFor(cutsShort, history.FaultRemove)
}

// concerns reports whether a LeaseClock event shortens the leases of a client.
func (tl *Timeline) concerns(jump *history.Event, c int) bool {
	return !jump.Aside && (tl.byNode[jump.Node] == nil || c != none && tl.clients[c].node == jump.Node)
}

// jumped is by how much servers shortened the leases of a client between two times.
func (tl *Timeline) jumped(c int, from, to time.Duration) (by time.Duration) {
	for _, e := range tl.jumps {
		if from <= e.Time && e.Time <= to && tl.concerns(e, c) {
			by += e.Wait
		}
	}
	return by
}

// rolledBack reports whether a client's server can have gone back to an earlier state between two times. Only then can
// it still know of a hold that a rival has interrupted. Histories without typed faults do not say.
func (tl *Timeline) rolledBack(c int, from, to time.Duration) bool {
	return slices.ContainsFunc(tl.jumps, func(e *history.Event) bool {
		return from <= e.Time && e.Time <= to && tl.concerns(e, c) && (e.Fault == nil || e.Command == history.CommandRestart)
	})
}

// brokenPromises finds the deadlines that a server did not keep, unless a renewal came in time.
func (tl *Timeline) brokenPromises(r *reliance) (losses []loss) {
	for _, e := range tl.jumps {
		for k, p := range r.promises {
			if e.Time < p.began || e.Time > r.end.time || !tl.concerns(e, r.client) {
				continue
			}
			at := max(e.Time, p.at.time, p.deadline-tl.jumped(r.client, p.began, e.Time))
			l := loss{at: at, row: tl.rowOf(e), jump: e, later: r.promises[k+1:]}
			if len(l.later) == 0 || l.at <= l.later[0].at.time {
				losses = append(losses, l)
			}
		}
	}
	return losses
}

// earlyEnds finds the leases that a server ended early. A step of its clock takes only so much of one.
func (tl *Timeline) earlyEnds(r *reliance, leases []lease) (losses []loss) {
	if len(r.promises) == 0 {
		return nil
	}
	began := r.promises[0].began
	for _, l := range leases {
		if l.write != none || tl.sessionLease() {
			began = min(began, l.set)
		}
	}
	for _, e := range tl.jumps {
		if e.Time < began || e.Time > r.end.time || !tl.concerns(e, r.client) {
			continue
		}
		at := e.Time
		if e.Fault != nil && e.Fault.Kind == history.FaultClockStep && len(leases) > 0 {
			at = never.time
			for _, l := range leases {
				if end := l.lapse - tl.jumped(r.client, l.set, e.Time); l.set <= e.Time && max(end, e.Time) <= l.end {
					at = min(at, max(end, e.Time))
				}
			}
		}
		if at != never.time {
			losses = append(losses, loss{at: max(at, r.start.time), row: tl.rowOf(e), jump: e})
		}
	}
	return losses
}

// lapses finds the leases that ran out because a fault kept the lock from renewing them. A loss signal has to come in
// time whatever the network does, so with one only a freeze counts.
func (tl *Timeline) lapses(r *reliance, leases []lease) (losses []loss) {
	servers := map[string]bool{}
	for _, l := range leases {
		if l.lapse >= l.end {
			continue
		}
		during := tl.obstacles(r, l)
		if len(during) == 0 || r.learns == neverTold && (tl.gaveUp(r, l, during) || tl.hadTime(r, l, during)) {
			continue
		}
		longest := slices.MaxFunc(during, func(x, y obstacle) int { return cmp.Compare(x.to-x.from, y.to-y.from) })
		how := obstructs
		if isFreeze(longest.kind) {
			how = freezes
		}
		if row := tl.rowFor(how, longest.kind); row != nil {
			losses = append(losses, loss{at: max(l.lapse, during[0].from), row: row})
			servers[l.slot.Server] = true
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
		if l.set <= r.start.time && l.renewedInTime() && !without[l.slot.Server] {
			kept[l.slot.Server] = true
		}
	}
	return 2*len(kept) > tl.Header.Checks.Servers
}
