package diagnosis

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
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

// steppedClock finds a step of the server's clock that is as large as what was left of a lease.
func (o overlap) steppedClock(p *passing) *Diagnosis {
	holder := o.Machine(o.breach.Holder.Process)
	step := o.earlyEnd(history.FaultClockStep, holder, p.began-time.Millisecond, o.at)
	if step == nil || p.ended+step.By < p.began+p.length-tolerance.Clock(p.length) ||
		step.Time > p.ended && !o.ClockSuspected {
		return nil
	}
	return found(ServerClockSteps, "%s's lease of %s began at %s, the clock jumped by %s at %s, and the lease was gone "+
		"at %s", holder, quantity.Length(p.length), p.began, quantity.Length(step.By), step.Time, p.ended)
}
