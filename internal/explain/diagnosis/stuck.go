package diagnosis

import (
	"slices"
	"strconv"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/explain/cause"
	"github.com/picklock-dev/picklock/internal/explain/evidence"
	"github.com/picklock-dev/picklock/internal/explain/ledger"
)

func (r *run) ofStuck() *Diagnosis {
	if !checker.Liveness.Covers(r.Property) || len(r.Violation.Processes) == 0 {
		return nil
	}
	return firstOf(r.leftByCall, r.lostWakeUp, r.unservedSession, r.missingReplica, r.deadConnection, r.wedgedByRelease)
}

// leftByCall looks at the requests of a lock that hides their failures behind a successful call.
func (r *run) leftByCall() *Diagnosis {
	stayed, release := r.Find(cause.Stayed), r.Find(cause.Returned, ledger.Release)
	if !r.isNamed("stuck/leaked/release stuck/leaked/failed-release") {
		return nil
	}
	write, key := stayed.Request, stayed.Value.Key
	op := r.Op(release.Event)
	last := ledger.Last(r.Requests(op))
	if grant := r.Result(write.Op); grant != nil && !write.Answered(grant.Time) && (last == nil || !last.Addresses(key)) {
		d := found(AbandonedData, "%s's acquire returned at %s without the reply to the request that wrote %s, and its "+
			"release did not remove that", write.Client, grant.Time, key).blaming(stayed.Source)
		if write.Faults != nil {
			d.Flaw = OrphanedData
		}
		return d
	}
	failure := r.failureOf(op, last)
	if failure == "" {
		return nil
	}
	return found(FailedRelease, "%s; %s's release returned at %s, and %s stayed", failure, release.Event.Node,
		release.Event.Time, key).blaming(r.explained.Source)
}

// wedgedByRelease leaves out why the release has failed, since the handle has to recover from any such failure.
func (r *run) wedgedByRelease() *Diagnosis {
	if !r.isNamed("errors/handle/lost-hold") || r.Find(cause.Returned, ledger.Release) == nil || !r.Has(cause.Silent) {
		return nil
	}
	return &Diagnosis{Flaw: WedgedHandle, Source: r.explained.Source}
}

// lostWakeUp finds that a waiter had got its notification, whatever else has happened to its session.
func (r *run) lostWakeUp() *Diagnosis {
	silent := r.Find(cause.Silent)
	if !r.isNamed("stuck/asleep/session") || silent == nil || silent.Request == nil {
		return nil
	}
	push := r.notification(silent.Request, r.at)
	if push == nil {
		return nil
	}
	return found(LostWakeUp, "the notification %s reached %s at %s, and its acquire sent no further request",
		push.Reply, push.Client, push.Arrived).blaming(r.explained.Source)
}

// unservedSession finds a ZooKeeper that has lost its data. It refuses each client that has seen a later state.
func (r *run) unservedSession() *Diagnosis {
	loss, lost := lastBetween(r.dataLosses, 0, r.at)
	waiter := r.Machine(r.Violation.Processes[0])
	if !r.Log.ZooKeeper || !lost || slices.ContainsFunc(r.Entries, func(e *ledger.Entry) bool {
		return e.Kind == evidence.Executed && e.Client == waiter && e.Time > loss && e.Time <= r.at
	}) {
		return nil
	}
	return found(ServerLosesSession, "after the fault at %s, no request of %s had been executed by %s", loss,
		waiter, r.at)
}

// missingReplica finds that the last WAIT got fewer acknowledgements than it had asked for.
func (r *run) missingReplica() *Diagnosis {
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
	return found(AwaitsReplica, "the WAIT that %s sent at %s asked for %d, and got %d", wait.Client, wait.Sent, wanted,
		got).blaming(r.Source(wait))
}
