package compare

import (
	"cmp"
	"maps"
	"slices"

	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// symptom is what the runs of a cell share that probably have one cause. See trial.Result.Symptoms.
type symptom struct {
	result result
	text   string
	// workload keeps a control apart from the runs with a fault, see counterexample.
	workload string
}

func symptomOf(r result, of *trial.Result) symptom {
	if r == resultFailed {
		return symptom{result: r, text: of.FailedAt}
	}
	return symptom{result: r, text: of.Symptoms[r.kind]}
}

// sample keeps a witness if it is the simplest with its symptom.
func (c *cell) sample(r result, w witness) {
	s := symptomOf(r, w.Result)
	if former, exists := c.samples[s]; s.text != "" && (!exists || simplerFirst(w, former) < 0) {
		c.samples[s] = w
	}
}

func (c *cell) unexplainedSymptoms() []symptom {
	all := slices.SortedFunc(maps.Keys(c.samples), func(a, b symptom) int {
		return cmp.Or(simplerFirst(c.samples[a], c.samples[b]), cmp.Compare(a.result.key, b.result.key),
			cmp.Compare(a.text, b.text), cmp.Compare(a.workload, b.workload))
	})
	return slices.DeleteFunc(all, func(s symptom) bool { return c.explained[s] })
}

// counterexamples begins with those of the cell's results.
func (c *cell) counterexamples() (all []counterexample) {
	for _, r := range badResults {
		if saved, exists := c.saved[r]; exists {
			all = append(all, saved)
		}
	}
	return append(all, c.further...)
}
