package covered

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/subject"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// subjectOf is what some rows test.
func subjectOf(rows []*campaign.Row) *subject.Subject {
	if len(rows) == 0 {
		return subject.Lock
	}
	entry, _ := rows[0].Locks.Lookup(rows[0].Implementation)
	return subject.Declared(entry.Guarantees)
}

// checked says which properties were checked.
var checked = subject.Table[func([]*campaign.Row) []string]{
	Lock: properties,
	Job:  func(rows []*campaign.Row) []string { return ofFunction(rows, &history.Header{Job: &history.Job{}}) },
	Loop: func(rows []*campaign.Row) []string { return ofFunction(rows, &history.Header{Loop: &history.Loop{}}) },
}

// ofFunction is properties for a job or a leader loop.
func ofFunction(rows []*campaign.Row, h *history.Header) []string {
	held, applies := map[checker.Property]bool{}, map[checker.Property]bool{}
	var all []checker.Property
	for _, row := range rows {
		for _, p := range row.Properties {
			if !slices.Contains(all, p.Property) {
				all = append(all, p.Property)
			}
			held[p.Property] = held[p.Property] || p.Holds > 0
			applies[p.Property] = applies[p.Property] || p.Unknown > 0
		}
	}
	var checked, idle []string
	for _, p := range all {
		if about := p.AboutFor(h); about != "" && held[p] {
			checked = append(checked, about)
		} else if about != "" && applies[p] {
			idle = append(idle, about)
		}
	}
	lines := []string{"checked: " + strings.Join(checked, "; ")}
	if len(idle) > 0 {
		lines = append(lines, "not exercised by these seeds: "+strings.Join(idle, "; "))
	}
	return append(lines, Unavoidable(rows)...)
}

// Unavoidable counts the excused overlaps of a job or a leader loop, and the runs that broke its invariant with an
// excuse. It is nil for a lock.
func Unavoidable(rows []*campaign.Row) (lines []string) {
	tested, overlaps, invariant := subjectOf(rows), 0, tally.Property{}
	for _, row := range rows {
		for _, p := range row.Properties {
			if p.Property != checker.Invariant {
				overlaps += p.Exempted
				continue
			}
			invariant.Holds, invariant.Unknown = invariant.Holds+p.Holds, invariant.Unknown+p.Unknown
			invariant.Exempted += p.Exempted
		}
	}
	if tested != subject.Lock && overlaps > 0 {
		lines = append(lines, fmt.Sprintf("%s that this %s could not avoid: to make them harmless, have the resource check "+
			"a fencing token, or make the work idempotent", quantity.Plural(overlaps, "overlap"), tested.Name))
	}
	if invariant.Holds+invariant.Unknown > 0 {
		lines = append(lines, fmt.Sprintf("the invariant held in %s; a fault excused it in %d, and %d had no result",
			quantity.Plural(invariant.Holds, "run"), invariant.Exempted, invariant.Unknown-invariant.Exempted))
	}
	return lines
}

// limitation words the limitation with a text for a subject.
func limitation(s *subject.Subject, text string) string {
	for _, l := range checker.Limitations() {
		if l.Text == text {
			return cmp.Or(s.Words.Limitations[l.Name], text)
		}
	}
	return text
}
