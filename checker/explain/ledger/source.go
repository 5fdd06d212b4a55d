package ledger

import (
	"cmp"
	"crypto/sha1"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// Action is the name of a command, or the digest of the script that it runs.
func Action(args []string) string {
	if Verb(args) == "EVAL" && len(args) > 1 {
		return Digest(args)
	}
	return Verb(args)
}

// Digest identifies the script of an EVAL or EVALSHA as Redis does.
func Digest(args []string) string {
	if strings.EqualFold(args[0], "EVALSHA") {
		return args[1]
	}
	return fmt.Sprintf("%x", sha1.Sum([]byte(args[1])))
}

// Stack is a stack from the line to show outwards.
func (l *Ledger) Stack(frames []evidence.Frame) []evidence.Frame {
	for len(frames) > 1 && l.helpers[frames[0]] {
		frames = frames[1:]
	}
	return frames
}

// Source is the line that sent a request; zero if it is not known, or e is nil.
func (l *Ledger) Source(e *Entry) evidence.Frame {
	if e == nil {
		return evidence.Frame{}
	}
	top := l.Top(e.Stack)
	if !l.worksInOwnCode || isEditable(top) {
		return top
	}
	return cmp.Or(l.callerOfLibrary(e), top)
}

// callerOfLibrary is the line at which an application called the lock library that sent a request. One from a callback
// has no such frame, and goes by the request before it. The line is zero if none is known.
func (l *Ledger) callerOfLibrary(e *Entry) evidence.Frame {
	for _, sent := range slices.Backward(append(slices.Clone(l.byCall[e.Op]), e)) {
		stack := slices.Concat(l.Stack(sent.Stack), sent.Caller)
		if i := slices.IndexFunc(stack, isEditable); i >= 0 && sent.Sent <= e.Sent {
			return stack[i]
		}
	}
	return evidence.Frame{}
}

func isEditable(f evidence.Frame) bool { return !lockcode.IsInstalled(f.File) }

func worksInOwnCode(log *evidence.Log) bool {
	for _, stack := range log.Entered { // order-free: any will do
		if len(stack) > 0 && isEditable(stack[0]) {
			return true
		}
	}
	return false
}

// Top is the line of a stack to show; zero if it is empty.
func (l *Ledger) Top(stack []evidence.Frame) evidence.Frame {
	if len(stack) == 0 {
		return evidence.Frame{}
	}
	return l.Stack(stack)[0]
}

// Waiting is the stack of a waiting call from the line to show outwards, without helpers that only sleep.
func (l *Ledger) Waiting(stack []evidence.Frame) []evidence.Frame {
	for i, frame := range stack {
		if slices.ContainsFunc(l.Entries, func(e *Entry) bool {
			return slices.ContainsFunc(e.Stack, func(f evidence.Frame) bool { return f.Function == frame.Function })
		}) {
			return l.Stack(stack[i:])
		}
	}
	return stack
}

// Method is the name of a call as Go code has it. A lock without TryLock is tried through Lock. The log may be nil.
func Method(invoke *history.Event, log *evidence.Log) string {
	if log != nil && log.Function != "" {
		return log.Function
	}
	name := "Lock"
	switch invoke.F {
	case history.Release:
		name = "Unlock"
	case history.Extend:
		return "Extend"
	case history.IsLocked:
		return "IsLocked"
	case history.IsHeld:
		return "IsHeld"
	}
	if invoke.Read {
		name = "R" + name
	}
	if invoke.F == history.TryAcquire && !Waits(invoke, log) {
		name = "Try" + name
	}
	return name
}

// Waits reports whether an acquire was made by the method that waits. A try is, if the lock has none of its own.
func Waits(invoke *history.Event, log *evidence.Log) bool {
	try := "TryLock"
	if invoke.Read {
		try = "TryRLock"
	}
	return invoke.F != history.TryAcquire || invoke.Wait != 0 || log != nil && log.Absent[try]
}

// closure matches what the compiler appends to the name of the function around a literal.
var closure = regexp.MustCompile(`(\.(func|gowrap|deferwrap)?\d+|-range\d+|\[\.\.\.\])+$`)

// FunctionName is a function without its package and receiver.
func FunctionName(f evidence.Frame) string {
	name := closure.ReplaceAllString(f.Function, "")
	return name[strings.LastIndex(name, ".")+1:]
}
