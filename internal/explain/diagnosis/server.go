package diagnosis

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/tolerance"
	"github.com/picklock-dev/picklock/internal/explain/cause"
	"github.com/picklock-dev/picklock/internal/explain/evidence"
	"github.com/picklock-dev/picklock/internal/explain/ledger"
)

// lostByServer leaves a cause as it is that blames the holder for going on after it could have known of the loss.
func (o overlap) lostByServer() *Diagnosis {
	b := o.breach
	switch {
	case o.isNamed("overlap/lost/failover"):
		return &Diagnosis{Flaw: ReplicaLacksHold}
	case o.isNamed("overlap/lost/server"):
		return &Diagnosis{Flaw: ServerLosesHold}
	case o.explained.Kind != nil && !o.Has(cause.LostRace):
		return nil
	case b.How == ledger.Unreplicated:
		return found(ReplicaLacksHold, "%s was written for %s on %s at %s, and %s never had that value", b.Own.Key,
			o.Machine(b.Holder.Process), b.Own.Store, b.Own.By.Time, b.Change.Store)
	case b.How != ledger.Removed || b.Change.By.Kind != evidence.Restored:
		return nil
	}
	d := found(ServerLosesHold, "%s was written for %s at %s, and was gone by %s, although no client had deleted it",
		b.Own.Key, o.Machine(b.Holder.Process), b.Own.By.Time, b.Change.By.Time)
	if o.Failover(b.Change.By.Time) != nil {
		d.Flaw = ReplicaLacksHold
	}
	return d
}

// unreplicatedRenewal finds a key that expired on a promoted replica, although its holder had renewed it on the former
// primary.
func (o overlap) unreplicatedRenewal() *Diagnosis {
	b := o.breach
	if b.How != ledger.Removed || b.Change.By.Kind != evidence.Expired {
		return nil
	}
	for _, e := range slices.Backward(o.Entries[:b.Change.By.Number]) {
		wasReplaced := func(f evidence.Failover) bool {
			return f.From == e.Server && f.To == b.Change.Store && f.Time <= o.at
		}
		renewed := e.Written(b.Own.Key)
		if o.From(e, b.Holder.Process) && renewed.Exists() && slices.ContainsFunc(o.Log.Failovers, wasReplaced) &&
			renewed.Value.Deadline > b.Change.Previous.Value.Deadline {
			return found(ReplicaLacksHold, "%s renewed %s on %s at %s, but it expired on %s at %s", e.Client, b.Own.Key,
				e.Server, e.Time, b.Change.Store, b.Change.By.Time)
		}
	}
	return nil
}

// passedOnServerClock returns when a lease that began at a time can have been over on a clock that judges it.
func (r *run) passedOnServerClock(began time.Duration) time.Duration {
	lease, clocks := r.History.Header.Lease, r.History.Header.Clocks
	span := lease - tolerance.Clock(lease)
	var ends []time.Duration
	for i := range clocks {
		ends = append(ends, clocks[i].Passes(began-1, span)) // a step can follow the write in the same instant
	}
	if ends == nil {
		return began + span
	}
	return slices.Min(ends)
}

// wrongServerClock finds a lease that had passed on the server's clock, though not in simulated time. If that holds
// only for a timestamp which the lock took before it wrote, the lock is to blame.
func (o overlap) wrongServerClock(p *passing) *Diagnosis {
	holder, lease, ended := o.Machine(o.breach.Holder.Process), o.History.Header.Lease, p.ended
	if o.ClockSuspected {
		ended = max(ended, o.at)
	}
	switch passed := o.passedOnServerClock(p.write.Time); {
	case passed <= ended && !o.isLeaseOver(p.write.Time, passed+time.Millisecond):
		return found(ServerClockSteps, "%s's lease of %s began at %s, had passed on the server's clock by %s, and was gone "+
			"at %s", holder, quantity.Length(lease), p.write.Time, passed, p.ended)
	case o.passedOnServerClock(p.began) <= p.ended:
		return found(OldTimestamp, "at %s %s stored a lease that had begun at %s by the server's clock, and a rival took "+
			"it over at %s", p.write.Time, holder, p.began, p.ended).blaming(o.Source(p.write))
	}
	return nil
}
