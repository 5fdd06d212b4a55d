package cause

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/explain/evidence"
	"github.com/picklock-dev/picklock/internal/explain/ledger"
)

// Release 0f9f2e40 gave some facts a name that they do not support, and others none. Accepted entries have those names,
// so a cause also says what it was called. Nothing here affects the name or the text of a cause.

// Unreported stands for the former name of a seed that passed in 0f9f2e40.
const Unreported = "none"

// WasReported reports whether 0f9f2e40 had the check for a violation.
func (v Violated) WasReported() bool { return v.Violation.Kind != checker.KindForeignRenewal }

// formerName is the name of the row that 0f9f2e40 chose for the same facts, unknown if it chose none, or "" if its
// choice was the present one.
func (a *analysis) formerName(c Cause) string {
	find := func(fact Fact, tests ...test) *Clause { return has(fact, tests...).find(a.header, c.Clauses) }
	switch write := firstOf(find(Deleted), find(Changed)); {
	case a.withheld != nil:
		return a.nameOr(a.withheld)
	case a.firstSleeper != nil:
		sleeper := Cause{Clauses: a.firstSleeper}
		a.firstSleeper = nil
		return cmp.Or(a.formerName(sleeper), a.nameOr(sleeper.Clauses))
	case a.v.Kind == checker.KindUnrecovered && a.grants != nil:
		return a.nameOr(a.stuck())
	case a.v.Kind == checker.KindNeedlessError && find(Faulted) != nil:
		return a.nameOr([]Clause{*find(Faulted)})
	case find(LossSignal) != nil && find(Returned, success) != nil:
		return "errors/needless/acquire"
	case a.v.Kind == checker.KindNotExtended && write != nil:
		return "errors/needless/extend"
	case a.v.Kind == checker.KindHolderRefused && write == nil && find(Held) != nil:
		return a.nameOr(a.errors())
	case c.clockSuspected && find(NeedsClock) == nil && find(Stayed) == nil:
		return "overlap/expired/clock"
	case c.clockSuspected && find(NeedsClock) == nil:
		return "stuck/leaked/clock"
	case c.clockSuspected:
		return a.formerClock(c, find(TTLSet), find(Expired))
	case c.Kind == nil && a.fenceInOtherReply:
		return "token/counted/separately"
	case find(Stayed) != nil && find(RenewedUnheld) == nil && find(Stayed).Role == ledger.CleanUp && !a.OnZooKeeper():
		return "stuck/leaked/renewed"
	case slices.ContainsFunc(a.grants, a.keptItsNode):
		return "overlap/unchecked/no-write"
	case find(Stayed) != nil && c.Kind == nil:
		return a.nameOr(a.first(a.livelock, a.freeLock))
	case c.Kind != nil && c.Kind.Name == "stuck/leaked/abandoned" && !a.InBackground(find(Stayed).Request) &&
		!find(Stayed).Request.Answered(find(Returned).Event.Time):
		return "stuck/leaked/lost-reply"
	case find(Stayed) != nil, find(Unnoticed) != nil:
		return ""
	case write != nil:
		return a.formerWrite(write)
	case find(Present, ofMutex) != nil && find(Acquired) != nil:
		return a.formerBypass(find(Present), a.Op(find(Acquired).Event))
	case find(TTLKept, by(ledger.Acquire)) != nil:
		return a.formerExpiry(find(TTLKept), find(Expired))
	case find(Gone) != nil && find(Silent, afterRequest) != nil:
		return a.formerSilence(find(Silent).Request, find(Gone).Value)
	case a.unrenewedHold != nil && find(TTLSet) != nil:
		return a.formerRenewal(a.unrenewedHold, find(TTLSet).Value)
	}
	return ""
}

func firstOf(clauses ...*Clause) *Clause {
	if i := slices.IndexFunc(clauses, func(c *Clause) bool { return c != nil }); i >= 0 {
		return clauses[i]
	}
	return nil
}

func (a *analysis) nameOr(clauses []Clause) string {
	if kind, _ := a.name(clauses); kind != nil {
		return kind.Name
	}
	return unknown
}

// formerClock: a server's clock was not blamed for less than a twentieth of the TTL.
func (a *analysis) formerClock(c Cause, set, expired *Clause) string {
	if set == nil || expired == nil || a.clock.Event.Node != expired.Value.Store || set.Request.AbsoluteExpiry() ||
		expired.Request.Time-set.Request.Time < set.Value.Value.TTL*95/100 {
		return ""
	} else if a.unrenewedHold != nil {
		return a.formerRenewal(a.unrenewedHold, set.Value)
	}
	return a.nameOr(ledger.Filter(c.Clauses, func(c Clause) bool { return c.Fact != NeedsClock }))
}

// keptItsNode reports whether an earlier call had created a grant's node. Such an acquire counted as writing nothing.
func (a *analysis) keptItsNode(g *ledger.Grant) bool {
	return len(g.Writes) > 0 && g.Writes[0].IsNode() && g.Writes[0].Writer.Op != g.Op && g.Writes[0].Writer.Op != none
}

// formerWrite: a holder's own token counted as reused, and a background request as a renewal or a cleanup.
func (a *analysis) formerWrite(c *Clause) string {
	e := c.Request
	switch {
	case c.Role != ledger.InnerRelease && ledger.SameClient(e, c.Other) && a.Presents(e, c.Value.Previous) != "":
		return "overlap/identity/reused"
	case c.Role != ledger.Background && c.Role != ledger.Query:
		return ""
	case c.Fact == Changed:
		return "overlap/overwritten/renewal"
	case e.Op != none && c.Role == ledger.Background && (a.header.Renews || c.Value.Exists()):
		return "overlap/deleted/renewal"
	}
	return "overlap/deleted/clean-up"
}

// formerBypass: only the last request told the two names apart.
func (a *analysis) formerBypass(older *Clause, op int) string {
	if e := ledger.Last(a.Requests(op)); e != nil && (e.Shows(older.Value) || len(e.Versions) > 0) {
		return "overlap/unchecked/order"
	}
	return "overlap/unchecked/wake-up"
}

// formerExpiry: another hold's TTL counted as the holder's own.
func (a *analysis) formerExpiry(kept, expired *Clause) string {
	i := slices.IndexFunc(a.grants, func(g *ledger.Grant) bool { return g.Op == a.Op(kept.Event) })
	if i < 0 || expired == nil {
		return ""
	}
	clauses := a.outlasted(a.grants[i], kept.Value, expired.Value)
	if a.clock != nil {
		return "overlap/expired/clock"
	} else if a.unrenewedHold != nil {
		return a.formerRenewal(a.unrenewedHold, kept.Value)
	}
	return a.nameOr(clauses)
}

// formerSilence: any push counted as the waiter's notification, and any request as listening.
func (a *analysis) formerSilence(last *ledger.Entry, freed *ledger.Version) string {
	switch {
	case slices.ContainsFunc(a.Entries[max(last.Number, freed.By.Number):], func(e *ledger.Entry) bool {
		return !e.IsRequest() && e.Client == last.Client && e.Answered(a.at)
	}):
		return "stuck/asleep/notified"
	case freed.By.Number < last.Number && last.Kind == evidence.Executed:
		return "stuck/asleep/missed-release"
	}
	return ""
}

// formerRenewal: any fault near the holder counted as a failed renewal, and a renewer that was not seen as stopped.
func (a *analysis) formerRenewal(holder *ledger.Grant, set *ledger.Version) string {
	own, due := a.Machine(holder.Process), set.By.Time+set.Value.TTL
	fault := a.LastEvent(min(a.at, due), func(e *history.Event) bool {
		f := e.Fault
		return e.F == history.FaultApplied && f != nil && !f.Kind.SetsClock() && e.Time+f.For >= set.By.Sent &&
			(slices.Contains([]string{e.Node, f.From, f.To}, own) ||
				!slices.ContainsFunc([]string{e.Node, f.From, f.To}, a.IsClient))
	})
	all, renewer := a.renewals(holder, set), a.renewer(holder, set)
	inTime := ledger.Filter(all, func(e *ledger.Entry) bool { return e.Sent < due })
	tried := ledger.Last(ledger.Filter(all, func(e *ledger.Entry) bool { return e.Sent <= a.at }))
	goesOn := a.has(renewer, WaitsAt) || slices.ContainsFunc(all, func(e *ledger.Entry) bool { return e.Sent > a.at }) ||
		renewer == nil && tried != nil && !tried.Answered(a.at) && a.LastEvent(a.at, func(e *history.Event) bool {
			return e.Time >= tried.Sent && e.Fault != nil && e.Fault.Silent && e.Fault.From == own &&
				(e.Fault.Kind == history.FaultLoseRequest || e.Fault.Kind == history.FaultLoseReply)
		}) != nil
	renewed := slices.ContainsFunc(a.Entries, func(e *ledger.Entry) bool {
		return e.IsRequest() && (e.Op == none || a.RoleOf(e) == ledger.Renewal) &&
			slices.ContainsFunc(e.Versions, (*ledger.Version).Exists)
	})
	switch failed := fault != nil && fault.Fault.Kind != history.FaultStall || tried != nil && tried.Sent < due; {
	case fault == nil && len(inTime) > 0 && !slices.ContainsFunc(inTime, func(e *ledger.Entry) bool {
		return !e.Answered(min(due, a.at)) || len(e.Versions) > 0
	}):
		return "overlap/unrenewed/no-effect"
	case tried == nil && !renewed && !goesOn && (fault == nil || !a.Log.Spawned):
		return "overlap/unrenewed/never-started"
	case failed && !goesOn:
		return "overlap/unrenewed/gave-up"
	case tried == nil && !goesOn:
		return "overlap/unrenewed/stopped"
	case failed:
		return "overlap/unrenewed/unanswered"
	}
	return "overlap/unrenewed/too-late"
}
