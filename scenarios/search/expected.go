package search

import (
	"slices"
	"strings"
)

// expectation is the text of Events, split into what happened and what the checkers made of it.
type expectation struct{ events, violations, patterns []string }

func expectationOf(text string) (e expectation) {
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		switch line = strings.Join(words, " "); {
		case line == "":
		case len(words) > 2 && words[1] == "violated:":
			for _, kind := range words[2:] {
				e.violations = append(e.violations, words[0]+" "+strings.TrimSuffix(kind, ","))
			}
		case len(words) > 2 && words[1] == "by":
			e.patterns = append(e.patterns, words[0]+" "+words[2])
		default:
			e.events = append(e.events, line) // "nothing violated" too, so that it must match exactly
		}
	}
	return e
}

func subset(some, all []string) bool {
	return !slices.ContainsFunc(some, func(s string) bool { return !slices.Contains(all, s) })
}

// Matches reports whether a run, as Play returns it, is the one that the script records. Spacing does not matter. A
// newer checker may find further violations in a run that was already recorded as violating.
func (s *Script) Matches(events string) bool {
	want, got := expectationOf(s.Expected), expectationOf(events)
	want.patterns = slices.DeleteFunc(want.patterns, func(line string) bool {
		return mayBeWithdrawn(strings.Fields(line)[1], s.Setup)
	})
	return slices.Equal(want.events, got.events) && (len(want.violations) == 0) == (len(got.violations) == 0) &&
		subset(want.violations, got.violations) && subset(want.patterns, got.patterns)
}

// stillViolates says what became of the recorded violations in a run that differs.
func (s *Script) stillViolates(events string) string {
	switch want := expectationOf(s.Expected).violations; {
	case len(want) == 0:
		return ""
	case subset(want, expectationOf(events).violations):
		return "; the recorded violations still occur"
	}
	return "; a recorded violation no longer occurs"
}
