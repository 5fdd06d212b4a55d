package cause

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
)

// This file explains the violations that only the decoded data of a built-in lock shows. Most of them are the start of
// an overlap that no rival has completed, so they have the same causes.

// ofRecords is the result of the first finder whose facts have a name. It is nil for a lock whose data is not decoded.
func (a *analysis) ofRecords(finders ...finder) []Clause {
	if a.header.Opaque {
		return nil
	}
	clauses := a.first(finders...)
	if kind, _ := a.name(clauses); kind == nil {
		return nil
	}
	return clauses
}

// latestGrant is the last successful acquire that a process had called by an instant; nil if there is none. A grant
// can be lost on the server before its reply has arrived.
func (a *analysis) latestGrant(process int, at time.Duration) *ledger.Grant {
	for _, hold := range slices.Backward(a.holds) {
		if r := a.Event(hold.Acquire); r != nil && hold.Process == process && a.Invocation(a.Op(r)).Time <= at {
			return a.Grant(a.Op(r), hold.Start, hold.End, max(at, hold.Start))
		}
	}
	return nil
}

// refusedHolder explains why a release was told that its caller is not the owner.
func (a *analysis) refusedHolder() []Clause {
	holder := a.latestGrant(a.v.Processes[0], a.v.To)
	return a.ofRecords(func() []Clause { return a.lostByServer(holder, a.v.To) },
		func() []Clause { return a.outlivedRecord(holder, a.v.To) })
}

// earlyGrant explains why the lock passed to another client before the lease of the violation's last process was over.
func (a *analysis) earlyGrant() []Clause {
	holder := a.latestGrant(a.v.Processes[len(a.v.Processes)-1], a.v.From)
	if holder == nil {
		return nil
	}
	return a.ofRecords(func() []Clause { return a.lostByServer(holder, a.v.From) },
		func() []Clause { return a.breach(a.Interference(holder, a.v.From)) })
}

// lateWrite explains a write that was sent after the lease of its hold.
func (a *analysis) lateWrite() []Clause {
	return a.ofRecords(func() []Clause { return a.outlivedRecord(a.latestGrant(a.v.Processes[0], a.v.To), a.v.To) })
}

// lostByServer finds that a failover or a restart had lost a holder's key by an instant. The holder may be nil.
func (a *analysis) lostByServer(holder *ledger.Grant, at time.Duration) []Clause {
	if holder == nil || len(holder.Writes) != 1 || holder.Writes[0].IsNode() {
		return nil
	}
	own := holder.Writes[0]
	kept := a.Promoted(own, at)
	if kept == nil {
		return []Clause{a.wrote(holder, own), {Fact: Fault, Event: a.Failover(at)}}
	}
	if end := kept.End(); end != nil && end.By.Time <= at && !end.By.IsRequest() && end.By.Kind != evidence.Expired {
		return []Clause{a.wrote(holder, own), a.lost(end)}
	}
	return nil
}

// outlivedRecord finds that the lease in a holder's key had ended by an instant, and that the lock had not told the
// holder so. The holder may be nil. After a clock fault, the history does not say when a stored deadline passes.
func (a *analysis) outlivedRecord(holder *ledger.Grant, at time.Duration) []Clause {
	if holder == nil || len(holder.Writes) != 1 || a.LastFault(at, impact.Impact.ChangesClock) != nil {
		return nil
	}
	won := a.Result(holder.Op)
	set := a.LastEvent(at, func(e *history.Event) bool {
		return e.F == history.RecordSet && e.Key == won.Key && e.Record.Owner == won.Owner
	})
	if set == nil || set.Record.Expires == 0 || won.Deadline != 0 {
		return nil
	}
	lapsed := Clause{Fact: Lapsed, Event: set, Source: a.held(holder).Source}
	if lapsed.To = set.Time.Truncate(time.Millisecond) + set.Record.Left(); lapsed.To >= at {
		return nil
	}
	write := holder.Writes[0].By
	if delayed := a.delayed(holder, write, a.header.Lease); delayed != nil {
		return slices.Concat(delayed, a.faultsOf(write, at), []Clause{lapsed, a.held(holder)})
	}
	return []Clause{lapsed, a.held(holder)}
}

// clobbered finds the write of an acquire that lost to the key of the one that won.
func (a *analysis) clobbered() []Clause { return a.ofRecords(a.foreignRenewal) }

// wrongCount finds the key that an acquire counted as a hold of its own, although the call that wrote it was over and
// had left no hold.
func (a *analysis) wrongCount() []Clause {
	return a.ofRecords(func() []Clause {
		won := a.cited(func(e *history.Event) bool { return ledger.Acquires(e) && e.Type == history.OK })
		if won == nil {
			return nil
		}
		for _, w := range a.Grant(a.Op(won), won.Time, won.Time, won.Time).Writes {
			if left := w.Previous; left.Exists() && a.From(left.Writer, won.Process) && !a.heldAtCall(won, left) {
				return append([]Clause{a.stayed(left, "", left.Writer)}, a.writerEnd(left, left.Writer)...)
			}
		}
		return nil
	})
}

// outOfTurn finds an older node that was still in the queue when an acquire succeeded.
func (a *analysis) outOfTurn(g *ledger.Grant) []Clause {
	return a.ofRecords(func() []Clause {
		for _, v := range a.State(a.Result(g.Op).Time) {
			if v.Value.Ephemeral && v.Created.By.Number < g.Writes[0].Created.By.Number {
				return a.bypassed(ledger.Breach{How: ledger.Bypassed, Rival: g, Own: v})
			}
		}
		return nil
	})
}
