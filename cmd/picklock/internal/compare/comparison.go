package compare

import (
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/scenarios/table"
)

// comparison is a table with the counterexamples that have been made of its cells.
type comparison struct {
	*table.Table

	findings map[*table.Cell]*findings
	// preemptingCommand tests the user's locks with preemptions. It is "" if the table has none with threads.
	preemptingCommand string
	// in has the user's locks, which the command that replays a counterexample must name.
	in *source.LockSource
}

// findings are the counterexamples of one cell.
type findings struct {
	// saved has the counterexample of each bad result, and further those of other symptoms.
	saved     map[table.Result]counterexample
	further   []counterexample
	explained map[table.Symptom]bool
}

func newComparison(t *table.Table) *comparison {
	return &comparison{Table: t, findings: map[*table.Cell]*findings{}, in: &source.LockSource{}}
}

func (t *comparison) findingsOf(c *table.Cell) *findings {
	if t.findings[c] == nil {
		t.findings[c] = &findings{saved: map[table.Result]counterexample{}, explained: map[table.Symptom]bool{}}
	}
	return t.findings[c]
}

// counterexamples begins with those of the cell's results.
func (t *comparison) counterexamples(c *table.Cell) (all []counterexample) {
	found := t.findingsOf(c)
	for _, r := range table.BadResults {
		if saved, exists := found.saved[r]; exists {
			all = append(all, saved)
		}
	}
	return append(all, found.further...)
}
