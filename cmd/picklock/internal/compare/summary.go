package compare

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// summary says what the table rests on, and which faults no lock survives. It ranks nothing, since the faults are not
// equally likely.
func (t *table) summary() []string {
	sentences := []string{"Porcupine checked " + historyCount(t.applicable()) + ".", t.leaseSentence(), t.depthSentence()}
	if fatal := t.fatalFaults(); len(t.rows) > 1 && fatal != nil {
		sentences = append(sentences, "No lock here survives "+quantity.Choice(fatal)+".")
	}
	if t.preemptingCommand != "" {
		sentences = append(sentences, fmt.Sprintf("No thread is preempted here, so a race between the threads of your "+
			"lock can stay hidden; \"%s\" preempts them.", t.preemptingCommand))
	}
	return slices.DeleteFunc(sentences, func(sentence string) bool { return sentence == "" })
}

// depthSentence is "" if no good cell has drawn cases.
func (t *table) depthSentence() string {
	cells, runs, drawn := 0, 0, 0
	for _, c := range t.applicable() {
		if c.survived() && c.search.Search != nil {
			cells++
			runs += c.runs
			drawn += c.drawnRuns()
		}
	}
	if cells == 0 {
		return ""
	}
	average := func(sum int) int { return (sum + cells/2) / cells }
	deeper := 5 * max(t.seeds.Len(), defaultSeeds)
	return fmt.Sprintf("A good result is no proof: on average it rests on %s of enumerated cases and %d of random ones, "+
		"and --seeds 1-%d draws %d.", quantity.Plural(average(runs-drawn), "run"), average(drawn), deeper,
		deeper*drawsPerSeed)
}

// fatalFaults are those that broke every lock to which they apply.
func (t *table) fatalFaults() (names []string) {
	for i, c := range t.columns {
		applies := slices.ContainsFunc(t.rows, func(r row) bool { return r.cells[i] != nil })
		if applies && !slices.ContainsFunc(t.rows, func(r row) bool { return r.cells[i] != nil && !r.cells[i].broken() }) {
			names = append(names, c.name)
		}
	}
	return names
}
