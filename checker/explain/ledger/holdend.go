package ledger

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// RenewedUnheld is the first version of a key, up to an instant, that a renewal or a background request wrote after
// its hold had been released; nil if there is none.
func (l *Ledger) RenewedUnheld(v *Version, until time.Duration) *Version {
	for w := v.Created; w.Exists() && !w.Value.Ephemeral && w.By.Time <= until; w = w.Next {
		e := w.By
		if w == v.Created && e.IsRequest() && l.RoleOf(e) == CleanUp {
			continue // the write of an acquire that had given up renews nothing
		}
		if e.IsRequest() && (l.InBackground(e) || l.RoleOf(e) == Renewal) && l.RoleOf(e) != Release &&
			!l.holding(e, e.Time) && (w == v.Created || !l.holding(e, e.Sent)) {
			return w
		}
	}
	return nil
}

// MemberRenewedUnheld is RenewedUnheld for the member that a version has added.
func (l *Ledger) MemberRenewedUnheld(added *Version, member string, until time.Duration) *Version {
	for w := added.Next; w.Has(member) && w.By.Time <= until; w = w.Next {
		if e := w.By; e.IsRequest() && e.Names(member) && l.RoleOf(e) == Renewal && !l.holding(e, e.Time) &&
			!l.holding(e, e.Sent) {
			return w
		}
	}
	return nil
}

// holding reports whether the sender of a request was between an acquire and the return of its last release.
func (l *Ledger) holding(e *Entry, at time.Duration) bool {
	latest := l.LastEvent(at, func(x *history.Event) bool {
		return (x.Process == e.Process || e.Process == None && x.Node == e.Client) && x.Type != history.Invoke &&
			(x.F == history.Release || Acquires(x) && x.Type == history.OK)
	})
	return latest != nil && (Acquires(latest) || latest.Count > 0)
}

// Ending is the event by which the writer of a value gave it up: the failure of its acquire, its last release, or its
// crash. It is nil if there is none up to an instant.
func (l *Ledger) Ending(writer *Entry, at time.Duration) *history.Event {
	if writer.Op == None {
		return l.failedRemoval(writer, at)
	}
	call := l.Invocation(writer.Op)
	if Acquires(call) && l.Failed(writer.Op) && l.Result(writer.Op).Time <= at {
		return l.Result(writer.Op)
	}
	for i := range l.History.Events {
		if e := &l.History.Events[i]; e.Index > call.Index && e.Time <= at && e.Process == writer.Process &&
			(e.F == history.Crash || e.F == history.Release && e.Type != history.Invoke && e.Count == 0 &&
				e.Hold == call.Hold && (e.Time >= writer.Time || !Acquires(call))) {
			return e
		}
	}
	return nil
}

// failedRemoval is the failure of a release that named a node which an unknown call had created; nil if there is none.
func (l *Ledger) failedRemoval(writer *Entry, at time.Duration) *history.Event {
	for _, e := range l.Entries[writer.Number:] {
		if e.Op != None && e.Client == writer.Client && l.Invocation(e.Op).F == history.Release && l.Failed(e.Op) &&
			l.Result(e.Op).Time <= at &&
			slices.ContainsFunc(writer.Versions, func(v *Version) bool { return v.IsNode() && e.Mentions(v.Key) }) {
			return l.Result(e.Op)
		}
	}
	return nil
}
