package covered

import (
	"fmt"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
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
	held, applies := map[checker.Property]bool{}, map[checker.Property]bool{}
	for _, row := range rows {
		for _, p := range row.Properties {
			held[p.Property] = held[p.Property] || p.Holds > 0
			applies[p.Property] = applies[p.Property] || p.Unknown > 0
		}
	}
	var checked, idle []string
	for _, p := range checker.Properties() {
		if about := p.AboutFor(subject); about != "" && held[p] {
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
	subject, exempted := subjectOf(rows), 0
	for _, row := range rows {
		for _, p := range row.Properties {
			exempted += p.Exempted
		}
	}
	if subject == nil || exempted == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s that this %s could not avoid: to make them harmless, have the resource check a "+
		"fencing token, or make the work idempotent", quantity.Plural(exempted, "overlap"), subject.Function())}
}

// functionWords rewords the limitations that speak of a lock's loss signal, which an application does not have.
func functionWords() *strings.Replacer {
	texts := map[string]string{
		"pause":          "a machine that is paused, or whose timers do not fire, cannot notice that its lease has run out",
		"stall":          "a stalled goroutine cannot notice that the lease has run out",
		"no-loss-signal": "a job that does not stop its work goes on after a partition or a late reply has cost it the lease",
	}
	var pairs []string
	for _, l := range checker.Limitations() {
		if text, differs := texts[l.Name]; differs {
			pairs = append(pairs, l.Text, text)
		}
	}
	return strings.NewReplacer(pairs...)
}
