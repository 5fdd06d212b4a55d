package model

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker/linearizability"
)

// window is the part of the history in which a search lets a step take effect: from a position until its return.
type window struct {
	step *linearizability.Step
	from int
}

// fromCalls gives each step its whole call.
func fromCalls(steps []linearizability.Step) []window {
	windows := make([]window, len(steps))
	for i := range steps {
		windows[i] = window{&steps[i], steps[i].Call}
	}
	return windows
}

// inOrderOfGrants lets each acquire take effect only after the previous grant has returned, and leaves out those of
// unknown outcome. A queue of any length then has one pending acquire at a time.
//
// An order within these windows is also one of the whole calls, but not the reverse. For example, a reply may be so
// late that its lease has expired, and the next grant has returned before it.
func inOrderOfGrants(steps []linearizability.Step) []window {
	var grants, others []window
	for _, w := range fromCalls(steps) {
		switch {
		case w.step.Action != linearizability.Acquire:
			others = append(others, w)
		case w.step.Return != linearizability.None:
			grants = append(grants, w)
		}
	}
	slices.SortFunc(grants, func(a, b window) int { return cmp.Compare(a.step.Return, b.step.Return) })
	for i := 1; i < len(grants); i++ {
		grants[i].from = max(grants[i].from, grants[i-1].step.Return+1)
	}
	windows := append(others, grants...)
	slices.SortStableFunc(windows, func(a, b window) int { return cmp.Compare(a.from, b.from) })
	return windows
}
