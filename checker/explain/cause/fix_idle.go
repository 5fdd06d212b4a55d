package cause

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
)

// ofIdleLoops finds the last events of the loops that have ended, or that no longer ask for the lock.
func ofIdleLoops(f Facts) (t traits) {
	if f.Violation.Kind != findings.KindNoDuty || f.Has(Stayed) {
		return 0
	}
	for _, c := range f.Clauses {
		switch c.Fact {
		case SentNothing:
			t |= lastEventOf(f, c.Event, c.To)
		case OnlyRead:
			t |= expiredSession(f, c.Event, c.To)
		case CallEnded:
			t |= lastEventOf(f, c.Event, c.Event.Time)
		}
	}
	return t
}

// lastEventOf says what had last happened by an instant to the loop that an event belongs to. It is 0 after a success.
func lastEventOf(f Facts, loop *history.Event, until time.Duration) traits {
	stop := f.LastEvent(until, func(e *history.Event) bool {
		return e.F == history.Stop && e.Process == loop.Process && e.Index > loop.CallID
	})
	if stop != nil {
		return 0
	}
	if expired := expiredSession(f, loop, until); expired != 0 {
		return expired
	}
	round, since := lastRound(f, loop, until), f.Event(loop.CallID).Time
	if len(round) > 0 {
		since = round[0].Sent
	}
	for _, e := range round {
		if !e.Answered(until) || e.Rejected() {
			return requestFailed | waitEnded.when(e.Failed(until) || e.Closed != 0 || loop.F == history.Return)
		}
	}
	refused := len(round) > 0 && round[0].Versions == nil && !slices.ContainsFunc(round, leavesKey)
	if refused && !isRoutine(f, round[0]) {
		return wasRefused
	}
	// What stopped the loop has sent nothing: a local deadline, or a request that failed before it could leave.
	fault := impact.In(f.History).Reaching(loop.Node).Until(until)
	fault = slices.DeleteFunc(slices.Clone(fault), func(i impact.Impact) bool { return i.Cleared < since })
	switch {
	case len(f.FailedConnections(loop.Node, since, until)) > 0:
		return requestFailed | waitEnded
	case fault.Has(func(i impact.Impact) bool { return i.Effect == impact.Freezes && !i.OnServer }):
		return keyExpired
	case fault.Has(func(i impact.Impact) bool { return i.Effect == impact.Obstructs || i.ResetsConnections }):
		return requestFailed | waitEnded
	}
	return wasRefused.when(refused)
}

func leavesKey(e *ledger.Entry) bool {
	return slices.ContainsFunc(e.Versions, (*ledger.Version).Exists)
}

// isRoutine reports whether some loop has gone on after such a request had changed nothing, as a follower does.
func isRoutine(f Facts, refused *ledger.Entry) bool {
	return anyRequest(f, func(e *ledger.Entry) bool {
		alike := ledger.Verb(e.Args) == ledger.Verb(refused.Args) && slices.Equal(e.Stack, refused.Stack)
		return alike && e.Versions == nil && e.Arrived != 0 && e.Error == refused.Error &&
			slices.ContainsFunc(f.Entries[e.Number+1:], func(next *ledger.Entry) bool {
				return next.IsRequest() && next.Call == e.Call && next.Client == e.Client && next.Sent > e.Arrived+roundGap
			})
	})
}

// roundGap is the shortest pause between two rounds of a loop. It leaves time for a new connection within one.
const roundGap = 50 * time.Millisecond

// lastRound lists the last requests of a loop that followed each other without a pause, such as a failed renewal and
// the release in its error handler.
func lastRound(f Facts, loop *history.Event, until time.Duration) []*ledger.Entry {
	sent := ledger.Filter(f.Entries, func(e *ledger.Entry) bool {
		return f.From(e, loop.Process) && e.SentAfter >= loop.CallID && e.Sent <= until && !e.Uncached()
	})
	slices.SortStableFunc(sent, func(a, b *ledger.Entry) int { return int(a.Sent - b.Sent) })
	first := max(len(sent)-1, 0)
	for first > 0 && followsAtOnce(f, sent[first-1], sent[first]) {
		first--
	}
	return sent[first:]
}

// followsAtOnce takes a release for the reaction to any request before it that had no reply, since a timeout is not
// always on record.
func followsAtOnce(f Facts, before, e *ledger.Entry) bool {
	ended := max(before.Arrived, before.Reset, before.Closed)
	releases := slices.ContainsFunc(e.Versions, func(v *ledger.Version) bool { return !v.Exists() && f.IsLockKey(v.Key) })
	return ended != 0 && (e.Sent-ended).Abs() < roundGap || releases && !before.Answered(e.Sent)
}

// expiredSession is keyExpired if ZooKeeper has ended a session of the loop's process since its last duty.
func expiredSession(f Facts, loop *history.Event, until time.Duration) traits {
	since := f.Event(loop.CallID).Time
	if duty := lastDuty(f, loop, until); duty != nil {
		since = duty.Time
	}
	return keyExpired.when(slices.ContainsFunc(f.Entries, func(e *ledger.Entry) bool {
		return e.Kind == evidence.Expired && e.Client == loop.Node && !e.Orphaned && since <= e.Time && e.Time <= until
	}))
}

func lastDuty(f Facts, loop *history.Event, until time.Duration) *history.Event {
	return f.LastEvent(until, func(e *history.Event) bool {
		return e.F == history.Duty && e.Process == loop.Process && e.Index > loop.CallID
	})
}
