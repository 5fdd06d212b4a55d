package cause

import (
	"crypto/sha1"
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/evidence"
	"github.com/picklock-dev/picklock/internal/lockcode"
)

// findHelpers finds the lines that send different commands for different callers, or whose function is named
// after its command: wrappers around the client library. Their callers are the lines to show.
func findHelpers(log *evidence.Log) map[evidence.Frame]bool {
	type use struct {
		at   evidence.Frame
		path string // the frames inside of it
	}
	type sending struct {
		command string
		callers []evidence.Frame
	}
	first, helpers := map[use]sending{}, map[evidence.Frame]bool{}
	for i := range log.Entries {
		e := &log.Entries[i]
		command, path := Verb(e.Args), ""
		if command == "EVAL" && len(e.Args) > 1 {
			command = Digest(e.Args)
		}
		for k, frame := range e.Stack {
			u, callers := use{frame, path}, e.Stack[k+1:]
			if known, seen := first[u]; !seen {
				first[u] = sending{command, callers}
			} else if known.command != command && !slices.Equal(known.callers, callers) {
				helpers[frame] = true
			}
			if strings.EqualFold(FunctionName(frame), Verb(e.Args)) || FunctionName(frame) == "SetNX" {
				helpers[frame] = true
			}
			path += frame.File + ":" + strconv.Itoa(frame.Line)
		}
	}
	return helpers
}

// Digest identifies the script of an EVAL or EVALSHA as Redis does.
func Digest(args []string) string {
	if strings.EqualFold(args[0], "EVALSHA") {
		return args[1]
	}
	return fmt.Sprintf("%x", sha1.Sum([]byte(args[1])))
}

// Stack is a stack from the line to show outwards.
func (d *Data) Stack(frames []evidence.Frame) []evidence.Frame {
	for len(frames) > 1 && d.helpers[frames[0]] {
		frames = frames[1:]
	}
	return frames
}

// Source is the line that sent a request; zero if it is not known, or e is nil.
func (d *Data) Source(e *Entry) evidence.Frame {
	if e == nil {
		return evidence.Frame{}
	}
	return d.top(e.Stack)
}

func (d *Data) top(stack []evidence.Frame) evidence.Frame {
	if len(stack) == 0 {
		return evidence.Frame{}
	}
	return d.Stack(stack)[0]
}

// Waiting is the stack of a waiting call from the line to show outwards, without helpers that only sleep.
func (d *Data) Waiting(stack []evidence.Frame) []evidence.Frame {
	for i, frame := range stack {
		if slices.ContainsFunc(d.Entries, func(e *Entry) bool {
			return slices.ContainsFunc(e.Stack, func(f evidence.Frame) bool { return f.Function == frame.Function })
		}) {
			return d.Stack(stack[i:])
		}
	}
	return stack
}

// Method is the name of a call as Go code has it. A lock without TryLock is tried through Lock. The log may be nil.
func Method(invoke *history.Event, log *evidence.Log) string {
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

// blameCall makes a cause that points at a call's last request, or at its function if it sent none.
func (d *Data) blameCall(kind *Kind, op int) Cause {
	c := d.blame(kind, last(d.requests(op)))
	if c.Call = d.Result(op); c.Call == nil {
		c.Call = d.Invocation(op)
	}
	if c.Source.File == "" {
		c.Source = d.Log.Methods[Method(d.Invocation(op), d.Log)]
	}
	return c
}

// closure matches what the compiler appends to the name of the function around a literal.
var closure = regexp.MustCompile(`(\.(func|gowrap|deferwrap)?\d+|-range\d+|\[\.\.\.\])+$`)

// FunctionName is a function without its package and receiver.
func FunctionName(f evidence.Frame) string {
	name := closure.ReplaceAllString(f.Function, "")
	return name[strings.LastIndex(name, ".")+1:]
}

// Abort is the event by which the lock's code ended the run; nil if it did not.
func Abort(tl *checker.Timeline) *history.Event {
	if n := len(tl.Events); n > 0 && tl.Events[n-1].F == history.Abort {
		return &tl.Events[n-1]
	}
	return nil
}

// stackFrame matches a frame as lockcode.Format writes it.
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
