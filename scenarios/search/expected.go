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
		}
	}
	return e
}

func subset(some, all []string) bool {
	return !slices.ContainsFunc(some, func(s string) bool { return !slices.Contains(all, s) })
}

// HasResult reports whether a run, as Play returns it, has the result that the script records: all its violations, or
// none. A newer checker may find further violations in a run that was already recorded as violating.
func (s *Script) HasResult(events string) bool {
	want := expectationOf(s.Expected).result
	return len(want) > 0 && subset(want, expectationOf(events).result)
}

// Matches reports whether the run also has the script's events and bug patterns. Spacing does not matter.
func (s *Script) Matches(events string) bool {
	want, got := expectationOf(s.Expected), expectationOf(events)
	return s.HasResult(events) && slices.Equal(want.events, got.events) && subset(want.patterns, got.patterns)
}

// Difference says where a run first differs from the script, and what has become of its result.
func (s *Script) Difference(events string) string {
	difference := firstDifference(s.Expected, events)
	switch want := expectationOf(s.Expected).result; {
	case s.HasResult(events):
		return "the result is as the script says, but " + difference
	case len(want) == 0:
		return difference
	case slices.Contains(want, nothingViolated):
		return difference + "; the script records no violation, and the run has one"
	}
	return difference + "; a recorded violation no longer occurs"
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
