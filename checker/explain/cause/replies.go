package cause

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
)

// lastReplies is what remains to be said if no finder applies: what the waiter had last heard, or how the violation's
// calls ended and on which reply.
func (a *analysis) lastReplies() (clauses []Clause) {
	if a.v.From < a.at && a.at < a.v.To {
		for op := range a.Calls() {
			if a.open(op) && len(a.v.Processes) > 0 && a.Invocation(op).Process == a.v.Processes[0] {
				return a.waiting(op)
			}
		}
	}
	var ops []int
	for _, g := range a.grants {
		ops = append(ops, g.Op)
	}
	for _, index := range slices.Backward(a.v.Events) {
		if e := a.Event(index); e != nil && a.grants == nil && a.Op(e) != none {
			ops = append(ops, a.Op(e))
		}
	}
	const most = 2
	ops = slices.Compact(ops)
	cited := slices.Sorted(slices.Values(ops[:min(len(ops), most)]))
	if len(a.grants) > most { // any holder of a semaphore can be the one too many
		cited = append(cited, ops[len(cited):]...)
	}
	for _, op := range cited {
		if r := a.Result(op); r != nil && r.Time <= a.v.To {
			clauses = append(clauses, a.outcome(Returned, op)...)
		} else {
			clauses = append(clauses, a.waiting(op)...)
		}
	}
	return clauses
}

// waiting tells what an open call had last asked, whose data that met, and whether the call then fell silent.
func (a *analysis) waiting(op int) []Clause {
	last := a.lastRequest(op, a.at)
	if last == nil {
		return a.waitsAt(op)
	}
	clauses := []Clause{a.replied(last, a.v.To)}
	for _, v := range a.LockKeys(a.State(last.Time)) {
		if v.Writer == v.By && v.By.IsRequest() && v.By.Op != op && last.Mentions(v.Key) && len(clauses) == 1 &&
			(v.IsNode() || v.Store == last.Server) {
			clauses = append(clauses, Clause{Fact: Present, Value: v, Other: v.By, To: last.Time})
		}
	}
	woke := a.v.To
	if r := a.Result(op); r != nil {
		woke = min(woke, r.Time)
	}
	for _, e := range a.Requests(op) {
		if e.Sent > last.Sent {
			woke = min(woke, e.Sent)
		}
	}
	if a.lasts(last.Sent, woke) {
		return append(clauses, a.silence(last, woke)...)
	}
	return clauses
}

// lastRequest is the last one that a call had sent by an instant; nil if there is none.
func (a *analysis) lastRequest(op int, until time.Duration) (last *ledger.Entry) {
	for _, e := range a.Requests(op) {
		if e.Sent <= until && (last == nil || e.Sent >= last.Sent) {
			last = e
		}
	}
	return last
}
