package cause

import (
	"runtime"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// Abort is the event by which the lock's code ended the run; nil if it did not.
func Abort(h *history.History) *history.Event {
	if n := len(h.Events); n > 0 && h.Events[n-1].F == history.Abort {
		return &h.Events[n-1]
	}
	return nil
}

// AbortBy is Abort, but nil if a violation had begun before it. Only the table of compare has such a violation.
func AbortBy(h *history.History, v checker.Violation) *history.Event {
	abort := Abort(h)
	if abort == nil || len(v.Events) > 0 && !slices.Contains(v.Events, abort.Index) {
		return nil
	}
	return abort
}

// AbortStack lists the lock's own frames at an abort, innermost first.
func AbortStack(abort *history.Event) (stack []evidence.Frame) {
	for _, f := range lockcode.Parse(abort.Value) {
		if lockcode.Owns(f) {
			stack = append(stack, evidence.Frame{File: f.File, Line: f.Line, Function: f.Function})
		}
	}
	return stack
}

// AbortLine is the line to look at. A lock may be an installed library, but an application only calls such code.
func AbortLine(h *history.History, abort *history.Event) evidence.Frame {
	own := slices.DeleteFunc(lockcode.Parse(abort.Value), func(f runtime.Frame) bool { return !lockcode.Owns(f) })
	if h.Header.Function() == "" {
		own = own[:min(len(own), 1)]
	}
	f := lockcode.Blame(own)
	return evidence.Frame{File: f.File, Line: f.Line, Function: f.Function}
}

// aborted cites a failure of the lock's code, with the open call whose method is on its stack.
func (a *analysis) aborted(abort *history.Event) []Clause {
	c, stack := Clause{Fact: Aborted, Event: abort, Role: ledger.Background}, AbortStack(abort)
	c.Source = AbortLine(a.History, abort)
	for op := range a.Calls() {
		call := a.Invocation(op)
		method := a.Log.Methods[ledger.Method(call, a.Log)].Function
		if a.Result(op) == nil && call.Node == abort.Node && call.F != history.Write &&
			slices.ContainsFunc(stack, func(f evidence.Frame) bool { return f.Function == method }) {
			c.Role = ledger.RoleOfCall(call)
		}
	}
	return []Clause{c}
}
