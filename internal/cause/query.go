package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
)

// wrongAnswer tells where a query got its answer from.
func (a *analysis) wrongAnswer() Cause {
	r := a.named(func(e *history.Event) bool {
		return (e.F == history.IsLocked || e.F == history.IsHeld) && e.Type == history.OK
	})
	if r == nil || a.Log.WritesOnly {
		return Cause{}
	}
	requests := a.requests(a.Op(r))
	switch {
	case len(requests) == 0 && a.lastEvent(r.Time, func(e *history.Event) bool { return e.Fault != nil }) != nil &&
		slices.ContainsFunc(a.Entries, func(e *Entry) bool { return e.Op != none && a.Invocation(e.Op).F == r.F }):
		return a.blameCall(AnswerAfterError, a.Op(r)) // it asks the server when it can
	case len(requests) == 0:
		return a.blameCall(LocalAnswer, a.Op(r))
	case !last(requests).answered(r.Time):
		return a.blameCall(AnswerAfterError, a.Op(r))
	}
	return a.blameCall(MisreadAnswer, a.Op(r))
}
