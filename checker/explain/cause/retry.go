package cause

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
)

// lateRetry finds that an acquire made a write after it had failed, by repeating a request that had been refused. A
// first attempt that only leaves late, as from the queue of a client library, is no retry.
func (a *analysis) lateRetry(v *ledger.Version) []Clause {
	if !v.Exists() || !a.isOfFailedAcquire(v.By) || !a.Late(v.By) {
		return nil
	}
	write := v.By
	for _, e := range slices.Backward(a.Entries[:write.Number]) {
		if e.Op == write.Op && e.Kind == evidence.Executed && e.Versions == nil && e.Error == "" &&
			e.Answered(write.Sent) && e.Addresses(v.Key) && ledger.Action(e.Args) == ledger.Action(write.Args) {
			c := a.on(RetriedLate, v)
			c.Other = e
			return []Clause{a.about(Returned, write.Op), c}
		}
	}
	return nil
}

func (a *analysis) isOfFailedAcquire(e *ledger.Entry) bool {
	return e.IsRequest() && a.Failed(e.Op) && ledger.Acquires(a.Invocation(e.Op))
}

// takenForNobody finds that failed acquires had a lock key for most of a wait. Each key may expire on time: if ten
// acquires have timed out and still poll, they take the lock one after the other, for ten leases.
func (a *analysis) takenForNobody() []Clause {
	taken, retries := map[ledger.Slot]time.Duration{}, map[ledger.Slot][]Clause{}
	for _, e := range ledger.Filter(a.Entries, a.isOfFailedAcquire) {
		for _, v := range e.Versions {
			if !v.Exists() || v != v.Created || !a.IsLockKey(v.Key) {
				continue
			}
			from, to := max(e.Time, a.v.From), a.v.To
			if end := v.End(); end != nil {
				to = min(to, end.By.Time)
			}
			if from >= to {
				continue
			}
			taken[v.Slot] += to - from
			if retries[v.Slot] == nil {
				retries[v.Slot] = a.lateRetry(v)
			}
			if retries[v.Slot] != nil && a.lasts(a.v.From, a.v.From+taken[v.Slot]) {
				return retries[v.Slot]
			}
		}
	}
	return nil
}
