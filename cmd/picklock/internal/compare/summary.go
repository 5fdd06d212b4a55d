package compare

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios/table"
)

// summary says what the table rests on, and which faults no lock survives. It ranks nothing, since the faults are not
// equally likely.
func (t *comparison) summary() []string {
	sentences := []string{"Porcupine checked " + historyCount(t.Applicable()) + ".", t.leaseSentence(), t.depthSentence()}
	if fatal := t.fatalFaults(); len(t.Rows) > 1 && fatal != nil {
		sentences = append(sentences, "No lock here survives "+quantity.Choice(fatal)+".")
	}
	if t.preemptingCommand != "" {
		sentences = append(sentences, fmt.Sprintf("No thread is preempted here, so a race between the threads of your "+
			"lock can stay hidden; \"%s\" preempts them.", t.preemptingCommand))
	}
	return slices.DeleteFunc(sentences, func(sentence string) bool { return sentence == "" })
}

// depthSentence is "" if no good cell has drawn cases.
func (t *comparison) depthSentence() string {
	cells, runs, drawn := 0, 0, 0
	for _, c := range t.Applicable() {
		if c.Survived() && c.HasDraws() {
			cells++
			runs += c.Runs
			drawn += c.DrawnRuns()
		}
	}
	if cells == 0 {
		return ""
	}
	average := func(sum int) int { return (sum + cells/2) / cells }
	deeper := 5 * max(t.Seeds.Len(), table.DefaultSeeds)
	return fmt.Sprintf("A good result is no proof: on average it rests on %s of enumerated cases and %d of random ones, "+
		"and --seeds 1-%d draws %d.", quantity.Plural(average(runs-drawn), "run"), average(drawn), deeper,
		deeper*table.DrawsPerSeed)
}

// fatalFaults are those that broke every lock to which they apply.
func (t *comparison) fatalFaults() (names []string) {
	for i, c := range t.Columns {
		applies := slices.ContainsFunc(t.Rows, func(r table.Row) bool { return r.Cells[i] != nil })
		unbroken := func(r table.Row) bool { return r.Cells[i] != nil && !r.Cells[i].Broken() }
		if applies && !slices.ContainsFunc(t.Rows, unbroken) {
			names = append(names, c.Name)
		}
	}
	return names
}
