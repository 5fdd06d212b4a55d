package checker

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// slowestPacePart divides the lease into the pause between renewals that a lock may have without showing it in a run.
const slowestPacePart = 2

// loss says that a fault has cost a holder its lease.
type loss struct {
	at  time.Duration // the earliest time at which the lease can have ended
	row *exemption
	// Of a lease that the server ended early: that event, and the deadlines after the one that it broke.
	jump  *history.Event
	later []promise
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
			l := loss{max(e.Time, p.at.time, p.deadline-tl.jumped(r.client, p.began, e.Time)), tl.rowOf(e), e, r.promises[k+1:]}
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
		}
	}
	return losses
}

// gaveUp reports whether a lease ran out because the lock had stopped trying: the faults were over with time to spare,
// and yet it sent nothing for a whole lease.
func (tl *Timeline) gaveUp(r *reliance, l lease, during []obstacle) bool {
	busy := slices.Clone(during)
	for _, a := range tl.attempts(r) {
		busy = append(busy, obstacle{from: a.Sent, to: a.Ended})
	}
	busy = append(busy, obstacle{from: l.end})
	slices.SortStableFunc(busy, func(x, y obstacle) int { return cmp.Compare(x.from, y.from) })
	idle := l.sent
	for _, next := range busy {
		if min(next.from, l.end)-idle >= r.lease+tl.recovery {
			return idle+tl.renewalRoom(r.lease) < l.lapse
		}
		idle = max(idle, next.to)
	}
	return false
}

// hadTime reports whether a lease ran out although the lock was connected again, with nothing in its way, for long
// enough to renew it. What the lock sent in that time does not matter, since none of it was a renewal that worked.
func (tl *Timeline) hadTime(r *reliance, l lease, during []obstacle) bool {
	free := l.set
	for _, o := range during {
		if o.from < l.lapse {
			free = max(free, o.to)
		}
	}
	spare, connected := time.Duration(0), false
	for _, a := range tl.attempts(r) {
		if connected && a.Sent >= l.lapse {
			break
		}
		switch {
		case a.Dial: // a client library chooses when it connects again
			spare, connected = 0, false
		case a.Sent >= free:
			spare, connected = spare+max(min(a.Sent, l.lapse)-free, 0), !a.Failed
		}
		free = max(free, cmp.Or(a.Ended, never.time))
	}
	spare += max(l.lapse-free, 0)
	needed := max(tl.renewalRoom(r.lease), r.lease/slowestPacePart) + tl.recovery
	// A majority lock may do without one server, and only a TTL shows that no request has renewed the lease.
	return connected && spare > needed && l.slot.Server == "" && l.dated
}

// renewalRoom is the time in which a renewal is due. A lock may leave out a last attempt that would come just before
// the end of its lease.
func (tl *Timeline) renewalRoom(length time.Duration) time.Duration {
	pace := tl.renewalPace(length)
	return pace + pace/2
}

// renewalPace is the longest time that the lock has let pass between two renewals with no fault in its way. If it has
// shown none, it is the longest that leaves room for a second attempt.
func (tl *Timeline) renewalPace(length time.Duration) time.Duration {
	if tl.pace != 0 {
		return tl.pace
	}
	for _, log := range tl.locks {
		for k := range log.holds {
			r := tl.relianceOn(&log.holds[k], nil)
			for _, l := range tl.leasesOf(r) {
				if l.renewed && l.end-l.set > tl.pace && l.end < l.lapse && len(tl.obstacles(r, l)) == 0 {
					tl.pace = l.end - l.set
				}
			}
		}
	}
	if tl.pace == 0 {
		tl.pace = length / slowestPacePart
	}
	return tl.pace
}
