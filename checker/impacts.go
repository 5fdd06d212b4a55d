package checker

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
)

// readImpacts needs the machines of all clients.
func (tl *Timeline) readImpacts() {
	var ends []impact.EarlyEnd
	tl.impacts, ends = impact.Of(tl.History, func(machine string) bool { return tl.byNode[machine] != nil })
	for name, m := range tl.byNode { // order-free: each machine by itself
		m.impacts = tl.impacts.Reaching(name)
	}
	tl.ownDeadlines = len(ends) > 0 && slices.ContainsFunc(tl.Events, func(e history.Event) bool {
		return e.ByClient() && e.Deadline != 0 && !e.Assumed
	})
	for i := range ends {
		if tl.keysLost = true; tl.rowOf(&ends[i]) != nil {
			tl.earlyEnds = append(tl.earlyEnds, &ends[i])
		}
	}
}

// impactsOn lists the faults that reached the machine of a client.
func (tl *Timeline) impactsOn(client int) impact.List { return tl.clients[client].machine.impacts }

// affected reports whether a fault can have changed the course of a call.
func (tl *Timeline) affected(o *operation) bool {
	return o.ret == none || len(tl.impactsOn(o.client).Before(o.ret)) > 0
}

// firstFault is its position, or the length of the history if there is none. Before it, no fault is an excuse.
func (tl *Timeline) firstFault() int {
	if len(tl.impacts) == 0 {
		return len(tl.Events)
	}
	return tl.impacts[0].Position
}

// faultBy reports whether a fault had been injected by a time, be it in the same instant.
func (tl *Timeline) faultBy(at time.Duration) bool { return len(tl.impacts.Until(at)) > 0 }

// clockFaultBefore reports whether any clock was changed before a position.
func (tl *Timeline) clockFaultBefore(at int) bool {
	return tl.impacts.Before(at).Has(func(i impact.Impact) bool { return i.Kind.SetsClock() })
}

// injectedSinceAcquire reports whether the machine of a hold had a kind of fault between its acquire and a position.
func (tl *Timeline) injectedSinceAcquire(kind history.FaultKind, c *claim, at int) bool {
	return tl.impacts.Between(tl.operations[c.acquire].call, at).Has(func(i impact.Impact) bool {
		return i.Kind == kind && i.Machine == tl.clients[c.client].node
	})
}
