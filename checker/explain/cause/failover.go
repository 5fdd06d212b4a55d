package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
)

// tookOverOnReplica explains a rival that found a former holder's key on a promoted replica, in place of the holder's.
func (a *analysis) tookOverOnReplica() []Clause {
	if !a.Mutex || len(a.grants) != 2 {
		return nil
	}
	return a.breach(a.UnreplicatedTakeover(a.grants[0], a.grants[1]))
}

// outlivedPrimary explains a renewed hold whose key has expired on a replaced primary that went on. The failover is
// excused for one lease, so the defect is whatever kept the holder from renewing or stopping in that time.
func (a *analysis) outlivedPrimary(b ledger.Breach) []Clause {
	wentOn := func(i impact.Impact) bool { return i.Kind == history.FaultFailOver && i.To > i.From }
	if b.How != ledger.Unreplicated || a.header.Replicated || !a.header.Renews || a.LastFault(a.at, wentOn) == nil {
		return nil
	}
	end := b.Own.End()
	if end == nil || end.By.Kind != evidence.Expired || end.By.Time > a.at {
		return nil
	}
	for _, e := range a.renewals(b.Holder, end.Previous.TTLSet) {
		if e.Kind == evidence.Executed && e.Server != b.Own.Store && len(e.Versions) == 0 && e.Error == "" &&
			e.Answered(a.at) {
			c := a.of(Missed, e)
			c.Value, c.Event, c.To = b.Own, a.Result(b.Holder.Op), b.Holder.End
			return slices.Concat(a.breach(b), []Clause{c})
		}
	}
	return a.expired(b.Holder, b.Own, end)
}

// outlivedBesideFailover explains work whose key a failover has lost, and that went on without a renewal for longer
// than the key would have lasted.
func (a *analysis) outlivedBesideFailover(b ledger.Breach) []Clause {
	failover := a.Failover(a.at)
	lost := b.How == ledger.Unreplicated || b.How == ledger.Removed && b.Change.By.Kind == evidence.Restored
	if failover == nil || !lost {
		return nil
	}
	set, work := b.Own.TTLSet, a.Result(b.Holder.Op)
	alone := Clause{Fact: LeftAlone, Event: work, Value: set, From: set.By.Sent, To: a.leaseEnd(set)}
	asks := func(e *ledger.Entry) bool { return e.Addresses(set.Key) }
	if set.Value.Deadline == 0 || alone.To > a.at ||
		slices.ContainsFunc(a.sentBetween(b.Holder.Process, alone.From, alone.To), asks) {
		return nil
	}
	return []Clause{a.on(TTLSet, set), alone, {Fact: Fault, Event: failover}, a.working(work)}
}
