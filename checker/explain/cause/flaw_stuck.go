package cause

import (
	"slices"
	"strconv"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/findings"
)

func (r *run) ofStuck() *diagnosis {
	switch r.Violation.Kind {
	case findings.KindStuck, findings.KindPending, findings.KindErrors, findings.KindUnrecovered:
		return firstOf(r.leftByCall, r.lostWakeUp, r.unservedSession, r.missingReplica, r.deadConnection, r.wedgedByRelease)
	}
	return nil
}

// leftByCall looks at the requests of a lock that hides their failures behind a successful call.
func (r *run) leftByCall() *diagnosis {
	stayed, release := r.Find(Stayed), r.Find(Returned, ledger.Release)
	if !r.isNamed(StuckLeakedRelease, StuckLeakedFailedRelease) {
		return nil
	}
	write, key := stayed.Request, stayed.Value.Key
	op := r.Op(release.Event)
	last := ledger.Last(r.Requests(op))
	if grant := r.Result(write.Op); grant != nil && !write.Answered(grant.Time) && (last == nil || !last.Addresses(key)) {
		d := found(AbandonedData, r.replied(write, grant.Time), r.about(Returned, write.Op)).blaming(stayed.Source)
		if write.Faults != nil {
			d.Flaw = OrphanedData
		}
		return d
	}
	failure := r.failureOf(op, last)
	if failure == nil || last != nil && last.Error == noNode { // it would not help to repeat that request
		return nil
	}
	return found(UnmadeRelease, failure...)
}

// wedgedByRelease leaves out why the release has failed, since the handle has to recover from any such failure.
func (r *run) wedgedByRelease() *diagnosis {
	if !r.isNamed(ErrorsHandleLostHold) || r.Find(Returned, ledger.Release) == nil || !r.Has(Silent) {
		return nil
	}
	return found(WedgedHandle)
}

// lostWakeUp finds that a waiter had got its notification, whatever else has happened to its session.
func (r *run) lostWakeUp() *diagnosis {
	silent := r.Find(Silent)
	if !r.isNamed(StuckAsleepSession) || silent == nil || silent.Request == nil {
		return nil
	}
	push := r.notification(silent.Request, r.at)
	if push == nil {
		return nil
	}
	return found(LostWakeUp, Clause{Fact: Notified, Request: push, Other: silent.Request})
}

// unservedSession finds a ZooKeeper that has lost its data. It refuses each client that has seen a later state.
func (r *run) unservedSession() *diagnosis {
	loss, lost := lastBetween(r.Log.DataLosses, 0, r.at)
	waiter := r.Machine(r.Violation.Processes[0])
	if !r.Log.ZooKeeper || !lost || slices.ContainsFunc(r.Entries, func(e *ledger.Entry) bool {
		return e.Kind == evidence.Executed && e.Client == waiter && e.Time > loss && e.Time <= r.at
	}) {
		return nil
	}
	return found(ServerLosesSession, Clause{Fact: DataLost, From: loss},
		Clause{Fact: Unserved, Member: waiter, From: loss, To: r.at})
}

// missingReplica finds that the last WAIT got fewer acknowledgements than it had asked for.
func (r *run) missingReplica() *diagnosis {
	wait := ledger.Last(ledger.Filter(r.Entries, func(e *ledger.Entry) bool {
		return ledger.Verb(e.Args) == "WAIT" && e.Time >= r.Violation.From && e.Answered(r.Violation.To) && len(e.Items) == 1
	}))
	if wait == nil {
		return nil
	}
	wanted, _ := strconv.Atoi(wait.Args[1]) // the server has accepted it
	got, _ := strconv.Atoi(wait.Items[0])
	if got >= wanted {
		return nil
	}
	return found(AwaitsReplica, r.replied(wait, r.Violation.To)).blaming(r.Source(wait))
}
