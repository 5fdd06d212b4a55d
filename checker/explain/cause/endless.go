package cause

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// NotReturned says that the call which Event began or continued had not returned by To.
const NotReturned Fact = "not-returned"

// endlessCall says what a call did in place of returning.
func (a *analysis) endlessCall() []Clause {
	call := a.cited(func(e *history.Event) bool { return e.Endless })
	if call == nil {
		return nil
	}
	all := a.Requests(a.Op(call))
	open := Clause{Fact: NotReturned, Event: call, Source: a.Source(ledger.Last(all)), To: a.v.To + a.openFor()}
	answered := ledger.Filter(all, func(e *ledger.Entry) bool { return e.Sent >= a.v.From && e.Arrived != 0 })
	last := ledger.Last(answered)
	if len(answered) >= repetitions && a.lasts(answered[0].Sent, last.Sent) {
		repeated := a.of(Repeated, last)
		repeated.Count, repeated.From, repeated.To = len(answered), answered[0].Sent, last.Sent
		open.Source = a.Source(a.topOfLoop(all, answered))
		return []Clause{open, repeated, a.replied(last, last.Arrived)}
	}
	clauses, waits := []Clause{open}, a.waitsAt(a.Op(call))
	if waits != nil {
		clauses[0].Source = waits[0].Source
	}
	if len(all) > 0 {
		clauses = append(clauses, a.replied(ledger.Last(all), open.To))
	}
	return append(clauses, waits...)
}

// topOfLoop is the first request of a call whose line is among the repeated ones. Unlike the last request, that does
// not depend on when the run ended.
func (a *analysis) topOfLoop(all, repeated []*ledger.Entry) *ledger.Entry {
	return all[slices.IndexFunc(all, func(e *ledger.Entry) bool {
		return slices.ContainsFunc(repeated, func(later *ledger.Entry) bool { return a.Source(later) == a.Source(e) })
	})]
}

// openFor is for how long after the workload the call is known to have stayed open.
func (a *analysis) openFor() time.Duration {
	if a.header.Checks == nil {
		return 0
	}
	return a.header.Checks.OpenFor
}
