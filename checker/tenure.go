package checker

import (
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
)

type lease = ownership.Lease

// recordedEffects reports whether the history has the Effect of every write.
func (tl *Timeline) recordedEffects() bool {
	return tl.Header.Checks != nil && tl.Header.Checks.Effects
}

func (tl *Timeline) sessionLease() bool {
	return tl.Header.Checks != nil && tl.Header.Checks.SessionLease
}

// leasesOf lists the leases that a hold rests on.
func (tl *Timeline) leasesOf(r *reliance) []lease {
	o := &tl.operations[r.acquire]
	end := max(r.end.time, r.start.time+1) // a hold that ends at once has a lease too
	h := ownership.Hold{
		Machine: tl.clients[r.client].node, Call: o.call, Session: o.call, Called: tl.calledAt(o), Start: r.start.time,
		End: end, Lease: r.lease, MayRenew: func(i int) bool { return tl.mayRenew(i, r) },
	}
	if c := tl.owners.CallOf(&tl.Events[o.call]); c != nil {
		h.Session = c.Begin
	}
	return tl.owners.Leases(h)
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
