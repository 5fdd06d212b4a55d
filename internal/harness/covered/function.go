package covered

import (
	"fmt"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/quantity"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// subjectOf describes the subject of some rows as a history does. It is nil for a lock.
func subjectOf(rows []*campaign.Row) *history.Header {
	if len(rows) == 0 {
		return nil
	}
	switch entry, _ := rows[0].Locks.Lookup(rows[0].Implementation); {
	case entry.Guarantees.IsJob():
		return &history.Header{Job: &history.Job{}}
	case entry.Guarantees.IsLoop():
		return &history.Header{Loop: &history.Loop{}}
	}
	return nil
}

// ofFunction is properties for a job or a leader loop.
func ofFunction(rows []*campaign.Row, subject *history.Header) []string {
	held, exempted := map[checker.Property]bool{}, 0
	for _, row := range rows {
		for _, p := range row.Properties {
			held[p.Property], exempted = held[p.Property] || p.Holds > 0, exempted+p.Exempted
		}
	}
	var checked, idle []string
	for _, p := range checker.Properties() {
		if about := p.AboutFor(subject); about != "" && held[p] {
			checked = append(checked, about)
		} else if about != "" {
			idle = append(idle, about)
		}
	}
	lines := []string{"checked: " + strings.Join(checked, "; ")}
	if len(idle) > 0 {
		lines = append(lines, "not exercised by these seeds: "+strings.Join(idle, "; "))
	}
	if exempted > 0 {
		lines = append(lines, fmt.Sprintf("%s that this %s could not avoid, by the limitations below. To make them harmless, "+
			"have the resource check a fencing token, or make the work idempotent", quantity.Plural(exempted, "overlap"),
			subject.Function()))
	}
	return lines
}
