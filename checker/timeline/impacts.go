package timeline

import (
	"iter"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
)

// readImpacts needs the machines of all clients.
func (tl *Timeline) readImpacts(excuses Excuses) {
	var ends []impact.EarlyEnd
	tl.Impacts, ends = impact.Of(tl.History, func(machine string) bool { return tl.byNode[machine] != nil })
	for name, m := range tl.byNode { // order-free: each machine by itself
		m.impacts = tl.Impacts.Reaching(name)
	}
	tl.OwnDeadlines = len(ends) > 0 && slices.ContainsFunc(tl.Events, func(e history.Event) bool {
		return e.ByClient() && e.Deadline != 0 && !e.Assumed
	})
	tl.KeysLost = len(ends) > 0
	for i := range ends {
		if excuses.Covers(tl, &ends[i]) {
			tl.EarlyEnds = append(tl.EarlyEnds, &ends[i])
		}
	}
}

// ImpactsOn lists the faults that reached the machine of a client.
func (tl *Timeline) ImpactsOn(client int) impact.List { return tl.Clients[client].Machine.impacts }

// Affected reports whether a fault can have changed the course of a call.
func (tl *Timeline) Affected(o *Operation) bool {
	return o.Ret == none || len(tl.ImpactsOn(o.Client).Before(o.Ret)) > 0
}

// FirstFault is its position, or the length of the history if there is none. Before it, no fault is an excuse.
func (tl *Timeline) FirstFault() int {
	if len(tl.Impacts) == 0 {
		return len(tl.Events)
	}
	return tl.Impacts[0].Position
}

// FaultBy reports whether a fault had been injected by a time, be it in the same instant.
func (tl *Timeline) FaultBy(at time.Duration) bool { return len(tl.Impacts.Until(at)) > 0 }

// ClockFaultBefore reports whether any clock was changed before a position.
func (tl *Timeline) ClockFaultBefore(at int) bool {
	return tl.Impacts.Before(at).Has(func(i impact.Impact) bool { return i.Kind.SetsClock() })
}

// InjectedSinceAcquire reports whether the machine of a hold had a kind of fault between its acquire and a position.
func (tl *Timeline) InjectedSinceAcquire(kind history.FaultKind, c *Claim, at int) bool {
	return tl.Impacts.Between(tl.Operations[c.Acquire].Call, at).Has(func(i impact.Impact) bool {
		return i.Kind == kind && i.Machine == tl.Clients[c.Client].Node
	})
}

// EarlyEndsFor yields the early ends of a client's leases between two times. For none, they are those of all leases.
func (tl *Timeline) EarlyEndsFor(c int, from, to time.Duration) iter.Seq[*impact.EarlyEnd] {
	return func(yield func(*impact.EarlyEnd) bool) {
		for _, e := range tl.EarlyEnds {
			reaches := e.ReachesAll() || c != none && e.Reaches(tl.Clients[c].Node)
			if reaches && from <= e.Time && e.Time <= to && !yield(e) {
				return
			}
		}
	}
}

// Jumped is by how much servers shortened the leases of a client between two times.
func (tl *Timeline) Jumped(c int, from, to time.Duration) (by time.Duration) {
	for e := range tl.EarlyEndsFor(c, from, to) {
		by += e.By
	}
	return by
}

// RolledBack reports whether a client's server can have gone back to an earlier state between two times. Only then can
// it still know of a hold that a rival has interrupted.
func (tl *Timeline) RolledBack(c int, from, to time.Duration) bool {
	for e := range tl.EarlyEndsFor(c, from, to) {
		if e.RollsBack {
			return true
		}
	}
	return false
}
