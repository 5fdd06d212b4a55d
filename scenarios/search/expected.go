package search

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// expectation is the text of Events, split into what happened and what the checkers made of it.
type expectation struct {
	events, patterns []string
	// faults are the events that inject one, without their times.
	faults []string
	// result has each violation, or else nothingViolated.
	result []string
}

func expectationOf(text string) (e expectation) {
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		switch line = strings.Join(words, " "); {
		case line == "":
		case line == nothingViolated:
			e.result = append(e.result, line)
		case len(words) > 2 && words[1] == "violated:":
			for _, kind := range words[2:] {
				e.result = append(e.result, words[0]+" "+strings.TrimSuffix(kind, ","))
			}
		case len(words) > 2 && words[1] == "by":
			e.patterns = append(e.patterns, words[0]+" "+words[2])
		default:
			e.events = append(e.events, line)
			if _, fault, injects := strings.Cut(line, " fault: "); injects {
				e.faults = append(e.faults, fault)
			}
		}
	}
	return e
}

func subset(some, all []string) bool {
	return !slices.ContainsFunc(some, func(s string) bool { return !slices.Contains(all, s) })
}

// HasResult reports whether a run, as Play returns it, has the result that the script records.
func (s *Script) HasResult(events string) bool {
	return len(expectationOf(s.Expected).result) > 0 && s.otherResult(events) == ""
}

// otherResult says how the result of a run differs from the script's; "" if it does not. In the same events, a newer
// checker may find further violations. In other events, they can be a new bug.
func (s *Script) otherResult(events string) string {
	want, got := expectationOf(s.Expected), expectationOf(events)
	isClean := slices.Contains(want.result, nothingViolated)
	switch {
	case isClean && !subset(want.result, got.result):
		return "the script records no violation, and the run has one"
	case !subset(want.result, got.result):
		return "a recorded violation no longer occurs"
	case !subset(got.result, want.result) && !slices.Equal(want.events, got.events):
		return "the run has a further violation"
	case isClean && !subset(want.faults, got.faults):
		return "a fault of the script is no longer injected, so the run does not test it"
	}
	return ""
}

// Matches reports whether the run also has the script's events and bug patterns. Spacing does not matter.
func (s *Script) Matches(events string) bool {
	want, got := expectationOf(s.Expected), expectationOf(events)
	return s.HasResult(events) && slices.Equal(want.events, got.events) && subset(want.patterns, got.patterns)
}

// Difference says where a run first differs from the script, and what has become of its result.
func (s *Script) Difference(events string) string {
	difference := firstDifference(s.Expected, events)
	switch {
	case len(expectationOf(s.Expected).result) == 0:
		return difference
	case s.HasResult(events):
		return "the result is as the script says, but " + difference
	}
	return difference + "; " + s.otherResult(events)
}

func firstDifference(expected, events string) string {
	want, have := strings.Split(expected, "\n"), strings.Split(events, "\n")
	line := func(lines []string, i int) string {
		if i >= len(lines) || lines[i] == "" {
			return "nothing"
		}
		return strconv.Quote(strings.TrimSpace(lines[i]))
	}
	for i := range max(len(want), len(have)) {
		if a, b := line(want, i), line(have, i); a != b {
			return fmt.Sprintf("line %d of the run is %s, and the script says %s", i+1, b, a)
		}
	}
	return "the run differs from the script"
}
