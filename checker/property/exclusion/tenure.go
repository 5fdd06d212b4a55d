package exclusion

import (
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

type lease = ownership.Lease

func sessionLease(tl *timeline.Timeline) bool {
	return tl.Header.Checks != nil && tl.Header.Checks.SessionLease
}

// leasesOf lists the leases that a hold rests on.
func leasesOf(tl *timeline.Timeline, r *reliance) []lease {
	o := &tl.Operations[r.Acquire]
	end := max(r.End.Time, r.Start.Time+1) // a hold that ends at once has a lease too
	h := ownership.Hold{
		Machine: tl.Clients[r.Client].Node, Call: o.Call, Session: o.Call, Called: tl.CalledAt(o), Start: r.Start.Time,
		End: end, Lease: r.lease, MayRenew: func(i int) bool { return mayRenew(tl, i, r) },
	}
	if c := tl.Owners.CallOf(&tl.Events[o.Call]); c != nil {
		h.Session = c.Begin
	}
	return tl.Owners.Leases(h)
}

// mayRenew reports whether the request at a position was sent for a hold: by its acquire, by Extend, or in the
// background. A re-entry or another thread may write to the same key without prolonging this hold.
func mayRenew(tl *timeline.Timeline, i int, r *reliance) bool {
	e := &tl.Events[i]
	id := tl.OperationOf(e, i)
	if id == none {
		return e.Owner == "" || e.Owner == tl.Clients[r.Client].Owner
	}
	o := &tl.Operations[id]
	return o.Client == r.Client && tl.NumberOf(o) == r.Number && (id <= r.Acquire || o.F() == history.Extend)
}
