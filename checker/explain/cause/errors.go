package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
)

// objected is the return or loss signal that the violation objects to; nil if it names none.
func (a *analysis) objected() *history.Event {
	return a.cited(func(e *history.Event) bool { return e.ByClient() && e.Type != history.Invoke })
}

// errors explains calls that keep failing once the faults are over: by data in their way, by the state of their handle,
// or else by their last reply.
func (a *analysis) errors() []Clause {
	r := a.objected()
	leftover := func() []Clause {
		if clauses := a.first(a.leaked, a.leftInQueue); clauses != nil && !a.heldAtCall(r, clauses[0].Value) {
			return a.withRefusals(clauses)
		}
		return nil
	}
	if r == nil || a.Op(r) == none {
		return leftover()
	}
	return a.first(leftover, func() []Clause { return a.brokenHandle(a.Op(r)) }, func() []Clause { return a.faulted(r) })
}

// faulted says how the call ended that the violation objects to.
func (a *analysis) faulted(r *history.Event) []Clause {
	op := a.Op(r)
	if r.Type != history.OK {
		return append([]Clause{a.about(Faulted, op)}, a.failure(op)...)
	}
	if lost := a.LastEvent(r.Time, func(e *history.Event) bool {
		return e.Index > r.Index && e.Process == r.Process && e.F == history.Lost
	}); lost != nil {
		returned := a.about(Returned, op)
		return []Clause{returned, {Fact: LossSignal, Event: lost, Source: returned.Source}}
	}
	return []Clause{a.about(Faulted, op), {Fact: Waited, Event: r, From: a.Invocation(op).Time}}
}

// heldAtCall reports whether the caller had written a key, and still held the lock when it made the call.
func (a *analysis) heldAtCall(r *history.Event, v *ledger.Version) bool {
	if r == nil || a.Op(r) == none || v == nil || !a.From(v.Writer, r.Process) {
		return false
	}
	holder, called := a.grantOf(r.Process), a.Invocation(a.Op(r)).Time
	return holder != nil && holder.Start <= called && called < holder.End
}

// brokenHandle finds the first failed call of a handle since its last successful acquire, if the calls after it fail
// without asking the server, or if the handle had lost its hold.
func (a *analysis) brokenHandle(latest int) (clauses []Clause) {
	var failed []int
	won, process := none, a.Invocation(latest).Process
	for op := latest; op >= 0 && won == none; op-- {
		switch call := a.Invocation(op); {
		case call.Process != process, call.F == history.Write, ledger.IsQuery(call):
		case ledger.Acquires(call) && a.Succeeded(op):
			won = op
		case a.Failed(op) && (a.Result(op).Error != "" || op == latest):
			failed = append(failed, op)
		}
	}
	if len(failed) < 2 || failed[0] != latest {
		return nil // one failure says nothing about the handle
	}
	op := failed[len(failed)-1]
	switch {
	case !slices.ContainsFunc(failed[:len(failed)-1], func(later int) bool { return !a.keptOut(later) }):
		return nil // any handle would have failed
	case a.lossBefore(op, won) != nil:
		clauses = a.lossBefore(op, won)
	case a.Invocation(op).F != history.Release && !a.metFault(op):
		return nil // it may never have worked
	}
	again := a.about(FailedAgain, latest)
	again.Count = len(failed) - 1
	return slices.Concat(clauses, []Clause{a.about(Returned, op), again}, a.failure(latest), a.oldToken(won, latest))
}

// OldToken says that Request presented the token of Value, which an earlier acquire of its handle had written.
const OldToken Fact = "old-token"

// oldToken finds that a call has gone on with the hold that an acquire had won, and has made no new attempt.
func (a *analysis) oldToken(won, op int) []Clause {
	last := ledger.Last(a.Requests(op))
	if won == none || last == nil || last.Error != "" || !last.Answered(a.Result(op).Time) {
		return nil
	}
	for _, e := range a.Requests(won) {
		for _, v := range e.Versions {
			if v.Exists() && a.Presents(last, v) != "" && a.Source(last) != a.Source(e) {
				c := a.of(OldToken, last)
				c.Value = v
				return []Clause{c}
			}
		}
	}
	return nil
}

// failure says what a failed call had last heard. If it sent nothing, it adds what its client was doing.
func (a *analysis) failure(op int) []Clause {
	clauses, call := a.lastHeard(op), a.Invocation(op)
	if !a.has(clauses, Silent) {
		return clauses
	}
	end := a.Result(op).Time
	return slices.Concat(clauses, a.activity(call.Node, nil, call.Time, end), a.withoutSession(call.Node, end))
}

// metFault reports whether a fault can have made a call fail. One that sends nothing cannot notice the faults of other
// clients.
func (a *analysis) metFault(op int) bool {
	end := a.Result(op)
	return a.LastFault(end.Time, func(i impact.Impact) bool {
		return len(a.Requests(op)) > 0 || len(impact.List{i}.Reaching(end.Node)) > 0
	}) != nil
}

// keptOut reports whether the server answered all requests of an acquire, and another thread held the lock meanwhile.
func (a *analysis) keptOut(op int) bool {
	call, end, requests := a.Invocation(op), a.Result(op).Time, a.Requests(op)
	return ledger.Acquires(call) && len(requests) > 0 &&
		!slices.ContainsFunc(requests, func(e *ledger.Entry) bool { return e.Failed(end) && !e.Uncached() }) &&
		slices.ContainsFunc(a.holds, func(h checker.Claim) bool {
			return h.Process != call.Process && h.Start <= end && call.Time < h.End
		})
}

// lossBefore cites the expiry of a handle's session, or of what its acquire had won, before a call whose requests were
// all answered.
func (a *analysis) lossBefore(op, won int) []Clause {
	call, since := a.Invocation(op), a.Invocation(op).Time
	if won != none {
		since = a.Invocation(won).Time
	}
	if slices.ContainsFunc(a.Requests(op), func(e *ledger.Entry) bool { return e.Arrived == 0 }) {
		return nil
	}
	for _, e := range a.Entries {
		if e.Kind != evidence.Expired || e.Time < since || e.Time > a.Result(op).Time {
			continue
		}
		if e.Client == call.Node && !e.Orphaned {
			return []Clause{a.of(SessionExpired, e)}
		}
		for _, v := range e.Versions {
			if won != none && call.F == history.Release && v.Previous.Exists() && v.Previous.Writer.Op == won {
				return []Clause{a.lost(v)}
			}
		}
	}
	return nil
}

// needless explains a call that failed, or a hold that was signalled as lost, before any fault.
func (a *analysis) needless() []Clause {
	e := a.objected()
	switch {
	case e == nil:
		return nil
	case e.F == history.Lost:
		holder := a.grantOf(e.Process)
		if holder == nil {
			return nil
		}
		clauses := []Clause{{Fact: LossSignal, Event: e, Source: a.held(holder).Source}}
		if holder.Latest != nil {
			clauses = append(clauses, a.replied(holder.Latest, e.Time))
		}
		return clauses
	case e.F == history.Release, e.F == history.Extend:
		return append(a.lostDuringHold(), a.faulted(e)...)
	}
	return a.faulted(e)
}

// wrongAnswer tells where a query got its answer from.
func (a *analysis) wrongAnswer() []Clause {
	r := a.cited(func(e *history.Event) bool { return ledger.IsQuery(e) && e.Type == history.OK })
	if r == nil {
		return nil
	}
	return a.outcome(Faulted, a.Op(r))
}

// refusedForLeftover explains a refusal by the data that its request saw: what a hold or a failed acquire had left.
func (a *analysis) refusedForLeftover() []Clause {
	refusal := a.cited(func(e *history.Event) bool { return ledger.Acquires(e) && e.Type == history.Fail })
	if refusal == nil {
		return nil
	}
	requests := a.Requests(a.Op(refusal))
	for _, v := range a.current() {
		writer := v.Writer
		if !writer.IsRequest() || writer.Op == none || !ledger.Acquires(a.Invocation(writer.Op)) || a.inUse(writer) ||
			!slices.ContainsFunc(requests, func(e *ledger.Entry) bool { return e.Number > writer.Number && e.Mentions(v.Key) }) {
			continue
		}
		stayed := []Clause{a.stayed(v, v.NewMember(), writer)}
		if end := a.writerEnd(v, writer); end != nil {
			return append(stayed, end...)
		} else if a.Invocation(writer.Op).Lease > 0 && a.Succeeded(writer.Op) {
			return append(stayed, a.about(Returned, writer.Op))
		}
	}
	return nil
}
