package cause

import (
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
)

// A lease need not be the TTL of the lock key. It can be that of a field or of a session's key, or a time in the data.

// leaseOf is the key or field whose TTL ends a holder's lock key, as the acquire left it; that key if there is none.
func (a *analysis) leaseOf(holder *ledger.Grant, own *ledger.Version) *ledger.Version {
	const shortestName = 4 // a shorter value is part of a key by chance
	if own = own.Leased(); own.Value.Deadline != 0 || len(own.Value.Data) < shortestName {
		return own
	}
	for _, v := range a.State(a.Result(holder.Op).Time) {
		if v.Store == own.Store && v.Value.Deadline != 0 && v.TTLSet.By.Client == a.Machine(holder.Process) &&
			(strings.Contains(own.Value.Data, v.Key) || strings.Contains(v.Key, own.Value.Data)) {
			return v
		}
	}
	return own
}

// leaseEnd is when the lease that a write began runs out.
func (a *analysis) leaseEnd(set *ledger.Version) time.Duration {
	if set.Value.Deadline == 0 {
		return set.By.Time + a.header.Lease
	}
	return set.By.Time + set.Value.TTL
}

// firstRenewer is the earliest call that can have started the renewals of a key. A session is older than its holds.
func firstRenewer(holder *ledger.Grant, set *ledger.Version) int {
	if slices.ContainsFunc(holder.Writes, func(w *ledger.Version) bool { return w.Key == set.Key }) {
		return holder.Op
	}
	return min(holder.Op, max(set.Created.Writer.Op, 0))
}

// lastWrote cites the write that began a lease without a TTL.
func (a *analysis) lastWrote(v *ledger.Version) Clause {
	c := a.on(LastWrote, v)
	if c.To = a.at; v.Next != nil {
		c.To = min(a.at, v.Next.By.Time)
	}
	return c
}

// takenOver explains why a renewing holder's lease had run out when a rival wrote to its lock key, which has no TTL.
// It is nil if the lease had not: then the rival's write is to blame.
func (a *analysis) takenOver(b ledger.Breach) []Clause {
	last := b.Change.Previous
	if !a.header.Renews || a.header.Function() != "" || last.IsNode() || last.Value.Deadline != 0 || b.Rival == nil ||
		!a.From(last.By, b.Holder.Process) || a.RoleOf(b.Change.By) != ledger.Acquire {
		return nil
	}
	rival := a.about(Acquired, b.Rival.Op)
	if session := a.leaseOf(b.Holder, b.Own); session.Key != b.Own.Key {
		if end := session.End(); end != nil && end.By.Kind == evidence.Expired && end.By.Number < b.Change.By.Number {
			return append(a.outlasted(b.Holder, end.Previous.TTLSet, end), rival)
		}
	} else if last.By.Sent+a.header.Lease <= b.Change.By.Time && a.firstRenewal(last.Key) != nil &&
		a.delayed(b.Holder, last.By, a.header.Lease) == nil {
		return slices.Concat([]Clause{a.lastWrote(last)}, a.unrenewed(b.Holder, last), []Clause{rival})
	}
	return nil
}
