package cause

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
)

// lostByServer leaves a cause as it is that blames the holder for going on after it could have known of the loss.
func (o overlap) lostByServer() *diagnosis {
	b := o.breach
	switch {
	case o.isNamed(OverlapLostFailover):
		return found(ReplicaLacksHold)
	case o.isNamed(OverlapLostServer):
		return found(ServerLosesHold)
	case o.explained.Kind != nil && !o.Has(LostRace):
		return nil
	case b.How == ledger.Unreplicated:
		return found(ReplicaLacksHold, o.written(b.Own), Clause{Fact: NotReplicated, Value: b.Own, Other: b.Change.By})
	case b.How != ledger.Removed || b.Change.By.Kind != evidence.Restored:
		return nil
	}
	d := found(ServerLosesHold, o.written(b.Own), o.on(Vanished, b.Change))
	if o.Failover(b.Change.By.Time) != nil {
		d.Flaw = ReplicaLacksHold
	}
	return d
}

func (r *run) written(v *ledger.Version) Clause {
	c := r.of(Wrote, v.Writer)
	c.Value = v
	return c
}

// unreplicatedRenewal finds a key that expired on a promoted replica, although its holder had renewed it on the former
// primary.
func (o overlap) unreplicatedRenewal() *diagnosis {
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
			return found(ReplicaLacksHold, o.on(TTLSet, renewed), Clause{Fact: Fault, Event: o.Failover(o.at)})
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
func (o overlap) wrongServerClock(p *passing) *diagnosis {
	ended := p.ended
	if o.ClockSuspected {
		ended = max(ended, o.at)
	}
	switch passed := o.passedOnServerClock(p.write.Time); {
	case passed <= ended && !o.isLeaseOver(p.write.Time, passed+time.Millisecond):
		return found(ServerClockSteps, o.leaseRan(p), Clause{Fact: ClockRanAhead, From: p.write.Time, To: passed})
	case o.passedOnServerClock(p.began) <= p.ended:
		return found(StaleTimestamp, o.leaseRan(p)).blaming(o.Source(p.write))
	}
	return nil
}
