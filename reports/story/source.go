package story

import (
	"crypto/sha1"
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"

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
		command, path := verb(e.Args), ""
		if command == "EVAL" && len(e.Args) > 1 {
			command = digest(e.Args)
		}
		for k, frame := range e.Stack {
			u, callers := use{frame, path}, e.Stack[k+1:]
			if known, seen := first[u]; !seen {
				first[u] = sending{command, callers}
			} else if known.command != command && !slices.Equal(known.callers, callers) {
				helpers[frame] = true
			}
			if strings.EqualFold(functionName(frame), verb(e.Args)) || functionName(frame) == "SetNX" {
				helpers[frame] = true
			}
			path += Source(frame).String()
		}
	}
	return helpers
}

// digest identifies the script of an EVAL or EVALSHA as Redis does.
func digest(args []string) string {
	if strings.EqualFold(args[0], "EVALSHA") {
		return args[1]
	}
	return fmt.Sprintf("%x", sha1.Sum([]byte(args[1])))
}

// stack is a request's stack from the line to show outwards.
func (d *dataLog) stack(frames []evidence.Frame) []evidence.Frame {
	for len(frames) > 1 && d.helpers[frames[0]] {
		frames = frames[1:]
	}
	return frames
}

func (d *dataLog) source(e *entry) Source { return sourceOf(d.stack(e.Stack)) }

func sourceOf(stack []evidence.Frame) Source {
	if len(stack) == 0 {
		return Source{}
	}
	return Source(stack[0])
}

// lastSource is the line of the last of the steps that matter most.
func lastSource(steps []ranked) (source Source) {
	rank := dropped
	for i := range steps {
		if s := &steps[i]; s.Source.File != "" && s.rank <= rank {
			source, rank = s.Source, s.rank
		}
	}
	return source
}

// closure matches what the compiler appends to the name of the function around a literal.
var closure = regexp.MustCompile(`(\.(func|gowrap|deferwrap)?\d+|-range\d+|\[\.\.\.\])+$`)

// functionName is a function without its package and receiver.
func functionName(f evidence.Frame) string {
	name := closure.ReplaceAllString(f.Function, "")
	return name[strings.LastIndex(name, ".")+1:]
}

// abort is the event by which the lock's code ended the run; nil if it did not.
func (t *teller) abort() *history.Event {
	if n := len(t.c.Events); n > 0 && t.c.Events[n-1].F == history.Abort {
		return &t.c.Events[n-1]
	}
	return nil
}

// stackFrame matches a frame as lockcode.Format writes it.
var stackFrame = regexp.MustCompile(`(?m)^(\S.*)\n\s+(.+):(\d+)$`)

func (t *teller) abortSource() Source {
	if e := t.abort(); e != nil {
		for _, m := range stackFrame.FindAllStringSubmatch(e.Value, -1) {
			if line, _ := strconv.Atoi(m[3]); lockcode.Owns(runtime.Frame{Function: m[1], File: m[2]}) {
				return Source{File: m[2], Line: line, Function: m[1]}
			}
		}
	}
	return Source{}
}
