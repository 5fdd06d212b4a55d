package findings

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/timeline"
)

// List gathers the violations of one property and turns them into a verdict.
type List struct {
	Timeline   *timeline.Timeline
	Limit      int
	Violations []Violation
	Found      int
	perKey     map[string]int
	Longest    time.Duration
	Sum        time.Duration
	// Excused says that a limitation has kept something from being a violation.
	Excused bool
}

// HasRoom reports whether another violation of key would be listed.
func (f *List) HasRoom(key string) bool { return f.perKey[key] < f.Limit }

// Full reports whether there is no room for another violation of key, and then counts it.
func (f *List) Full(key string) bool {
	if f.HasRoom(key) {
		return false
	}
	f.Found++
	return true
}

// Add counts a violation and, as long as there is room, lists it with the events that show it, the clients that took
// part, the offender first, and a sentence. What is none among them is left out.
func (f *List) Add(v Violation, events, clients []int, format string, args ...any) {
	if f.Full(v.Key) {
		return
	}
	if f.Found++; f.perKey == nil {
		f.perKey = make(map[string]int)
	}
	f.perKey[v.Key]++
	v.Events, v.Text = f.Timeline.Indices(events...), Sentence(format, args...)
	v.Processes, v.Nodes = make([]int, 0, len(clients)), make([]string, 0, len(clients))
	for _, c := range clients {
		if c != none {
			v.Processes = append(v.Processes, f.Timeline.Clients[c].Process)
			v.Nodes = append(v.Nodes, f.Timeline.Clients[c].Node)
		}
	}
	f.Violations = append(f.Violations, v)
}

// Verdict says what was found.
func (f *List) Verdict() Verdict {
	sortViolations(f.Violations)
	why := f.Violations[0].Text
	if f.Found > 1 {
		why = fmt.Sprintf("%s (%d in all)", why, f.Found)
	}
	return Verdict{
		Result: Violated, Why: why, Violations: f.Violations, Found: f.Found, Longest: f.Longest, Sum: f.Sum,
	}
}

// sortViolations puts violations in order of time, then of their first event.
func sortViolations(violations []Violation) {
	first := func(v Violation) []int64 { return v.Events[:min(len(v.Events), 1)] }
	slices.SortStableFunc(violations, func(x, y Violation) int {
		return cmp.Or(cmp.Compare(x.From, y.From), slices.Compare(first(x), first(y)))
	})
}
