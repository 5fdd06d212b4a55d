package tally

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
)

// Leniency is the help that the code under test got in some runs. A pass names it.
type Leniency struct {
	// AssumedDeadline says that a holder stopped at a deadline which its lock had not stated.
	AssumedDeadline bool `json:"assumed_deadline,omitzero"`
	// Informed says that a holder stopped, or would have, at its lock's own deadline or loss signal.
	Informed bool `json:"informed,omitzero"`
	// Limitations has the sorted names of those that excused an overlap.
	Limitations []string `json:"limitations,omitempty"`
}

// LeniencyOf reads that of one run.
func LeniencyOf(events []history.Event, verdicts []checker.Verdict) (l Leniency) {
	for i := range events {
		if e := &events[i]; e.Type == history.OK && (e.F == history.Acquire || e.F == history.TryAcquire) {
			l.AssumedDeadline = l.AssumedDeadline || e.Assumed
			l.Informed = l.Informed || e.Notifies || e.Deadline != 0 && !e.Assumed
		}
	}
	for _, v := range verdicts {
		for _, x := range v.ExcusedOverlaps {
			l.Add(Leniency{Limitations: []string{x.Limitation.Name}})
		}
	}
	return l
}

// Add adds that of further runs.
func (l *Leniency) Add(more Leniency) {
	l.AssumedDeadline, l.Informed = l.AssumedDeadline || more.AssumedDeadline, l.Informed || more.Informed
	if len(more.Limitations) > 0 {
		l.Limitations = slices.Compact(slices.Sorted(slices.Values(slices.Concat(l.Limitations, more.Limitations))))
	}
}
