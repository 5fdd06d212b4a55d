package cause

import (
	"regexp"
	"runtime"
	"slices"
	"strconv"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/explain/evidence"
	"github.com/picklock-dev/picklock/internal/explain/ledger"
)

// Abort is the event by which the lock's code ended the run; nil if it did not.
func Abort(h *history.History) *history.Event {
	if n := len(h.Events); n > 0 && h.Events[n-1].F == history.Abort {
		return &h.Events[n-1]
	}
	return nil
}

// stackFrame matches a frame as lockcode.Format writes it into a history.
var stackFrame = regexp.MustCompile(`(?m)^(\S.*)\n\s+(.+):(\d+)$`)

// AbortStack lists the lock's own frames at an abort, innermost first.
func AbortStack(abort *history.Event) (stack []evidence.Frame) {
	for _, m := range stackFrame.FindAllStringSubmatch(abort.Value, -1) {
		if line, _ := strconv.Atoi(m[3]); lockcode.Owns(runtime.Frame{Function: m[1], File: m[2]}) {
			stack = append(stack, evidence.Frame{File: m[2], Line: line, Function: m[1]})
		}
	}
	return stack
}

// aborted cites a failure of the lock's code, with the open call whose method is on its stack.
func (a *analysis) aborted(abort *history.Event) []Clause {
	c, stack := Clause{Fact: Aborted, Event: abort, Role: ledger.Background}, AbortStack(abort)
	if len(stack) > 0 {
		c.Source = stack[0]
	}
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
