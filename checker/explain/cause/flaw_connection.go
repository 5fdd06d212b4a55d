package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
)

// mismatchedReply finds an acquire on Redis that wrote nothing, on a connection that had delivered a reply which an
// earlier call had given up on. The acquire succeeded with that reply, or before its own had come.
func (o overlap) mismatchedReply() *diagnosis {
	for _, g := range o.explained.Grants {
		a := o.acquireOf(g)
		if o.Log.ZooKeeper || len(g.Writes) > 0 || a.last == nil || a.last.Failed(a.grant.Time) || a.isTimeUp() {
			continue
		}
		old := o.abandonedBefore(a.last)
		if old != nil && old.Answered(a.grant.Time) && (old.Arrived == a.grant.Time || !a.last.Answered(a.grant.Time)) {
			return a.entered(MismatchedReply, Clause{Fact: SameConnection, Request: a.last, Other: old}).
				blaming(o.Source(a.last))
		}
	}
	return nil
}

// abandonedBefore is the first request on the connection of another whose call had failed without its reply by then.
func (r *run) abandonedBefore(later *ledger.Entry) *ledger.Entry {
	for _, e := range r.Entries {
		if later.Conn == 0 || e.Conn != later.Conn || e.Op == later.Op || !r.Failed(e.Op) {
			continue
		}
		if failed := r.Result(e.Op).Time; failed <= later.Sent && !e.Answered(failed) {
			return e
		}
	}
	return nil
}

// deadConnection joins the ways in which a Redis client fails that does not connect again.
func (r *run) deadConnection() *diagnosis {
	waiter := r.Machine(r.Violation.Processes[0])
	sent := ledger.Filter(r.Entries, func(e *ledger.Entry) bool {
		return e.IsRequest() && e.Client == waiter && e.Sent >= r.Violation.From && e.Sent <= r.Violation.To
	})
	if r.Log.ZooKeeper || slices.ContainsFunc(sent, func(e *ledger.Entry) bool { return e.Arrived != 0 }) {
		return nil
	}
	switch last := ledger.Last(sent); {
	case r.Log.DeadWrites[waiter] >= r.at:
		return found(DeadConnection, Clause{Fact: WroteInVain, Member: waiter, To: r.Log.DeadWrites[waiter]})
	case last != nil && last.Sent >= r.at && r.abandonedBefore(last) != nil:
		return found(DeadConnection, Clause{Fact: SameConnection, Request: last, Other: r.abandonedBefore(last)})
	}
	return nil
}
