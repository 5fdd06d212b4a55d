package covered

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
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

// Unavoidable is a line that counts the excused overlaps of a job or a leader loop; nil for a lock, or if there are
// none.
func Unavoidable(rows []*campaign.Row) []string {
	tested, exempted := subjectOf(rows), 0
	for _, row := range rows {
		for _, p := range row.Properties {
			exempted += p.Exempted
		}
	}
	if tested == subject.Lock || exempted == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s that this %s could not avoid: to make them harmless, have the resource check a "+
		"fencing token, or make the work idempotent", quantity.Plural(exempted, "overlap"), tested.Name)}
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
