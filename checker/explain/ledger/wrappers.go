package ledger

import (
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
)

// sourceLine is a frame without its function. A function literal shares its line with the function around it.
type sourceLine struct {
	file   string
	number int
}

func lineOf(f evidence.Frame) sourceLine { return sourceLine{f.File, f.Line} }

// passage is one way in which requests pass a line: their command, and the frames inside and outside of that line.
type passage struct {
	command, inside, outside string
	origin                   sourceLine // the innermost frame
}

// findHelpers finds the wrappers around the client library, whose callers are the lines to show. A wrapper's function
// is named after its command, or its callers choose what it sends.
func findHelpers(log *evidence.Log) map[evidence.Frame]bool {
	named, passages := map[sourceLine]bool{}, map[evidence.Frame][]passage{}
	seen := map[[2]string]bool{} // a poller sends thousands of requests from the same frames
	for i := range log.Entries {
		e := &log.Entries[i]
		command := Action(e.Args)
		request := [2]string{command, pathOf(e.Stack)}
		if seen[request] {
			continue
		}
		seen[request] = true
		for k, frame := range e.Stack {
			line, name := lineOf(frame), FunctionName(frame)
			named[line] = named[line] || strings.EqualFold(name, Verb(e.Args)) || name == "SetNX"
			passages[frame] = append(passages[frame],
				passage{command, pathOf(e.Stack[:k]), pathOf(e.Stack[k+1:]), lineOf(e.Stack[0])})
		}
	}
	helpers := map[evidence.Frame]bool{}
	for frame, all := range passages { // order-free: it fills a set
		helpers[frame] = named[lineOf(frame)] || callersChoose(all)
	}
	return helpers
}

// callersChoose reports whether a line sends different commands for different callers. They may pass the command, as
// in do("GET", key), or a function, as in breaker.run(get). A line that calls set(key, get(key)) also leads to two
// commands, but it does so for each of its callers.
func callersChoose(all []passage) bool {
	differs, ownChoice := false, false
	first := map[string]passage{} // by inside
	origins := map[string]sourceLine{}
	for _, p := range all {
		known, seen := first[p.inside]
		if !seen {
			first[p.inside] = p
		} else if known.command != p.command && known.outside != p.outside {
			return true
		}
		origin, seen := origins[p.outside]
		ownChoice = ownChoice || seen && origin != p.origin
		origins[p.outside] = p.origin
		differs = differs || p.command != all[0].command && p.origin != all[0].origin
	}
	return differs && !ownChoice
}

func pathOf(frames []evidence.Frame) string {
	var path []byte
	for _, f := range frames {
		path = strconv.AppendInt(append(append(path, f.File...), ':'), int64(f.Line), 10)
	}
	return string(path)
}
