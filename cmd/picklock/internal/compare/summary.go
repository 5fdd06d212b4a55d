package compare

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// summary says which faults no lock survives, and what the table is about. It ranks nothing, since the faults are not
// equally likely.
func (t *table) summary() (sentences []string) {
	if fatal := t.fatalFaults(); len(t.rows) > 1 && fatal != nil {
		sentences = append(sentences, "No lock here survives "+quantity.Choice(fatal)+".")
	}
	sentences = append(sentences, t.leaseSentence(), t.depthSentence())
	return slices.DeleteFunc(sentences, func(sentence string) bool { return sentence == "" })
}

// depthSentence is "" if no good cell has drawn cases.
func (t *table) depthSentence() string {
	cells, runs := 0, 0
	for _, c := range t.applicable() {
		if c.survived() && c.search.Search != nil {
			cells++
			runs += c.drawnRuns()
		}
	}
	if cells == 0 {
		return ""
	}
	deeper := 5 * max(t.seeds.Len(), defaultSeeds)
	return fmt.Sprintf("A good cell has passed about %s; --seeds 1-%d tries %d.",
		quantity.Plural((runs+cells/2)/cells, "drawn case"), deeper, deeper*drawsPerSeed)
}

// fatalFaults are those that broke every lock to which they apply.
func (t *table) fatalFaults() (names []string) {
	for i, c := range t.columns {
		if !slices.ContainsFunc(t.rows, func(r row) bool { return r.cells[i] != nil && !r.cells[i].broken() }) {
			names = append(names, c.name)
		}
	}
	return names
}
