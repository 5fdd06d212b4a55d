package table

import (
	"cmp"
	"maps"
	"slices"

	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// Symptom is what the runs of a cell share that probably have one cause. See trial.Result.Symptoms.
type Symptom struct {
	Result Result
	text   string
	// workload keeps a control apart from the runs with a fault, see Witness.
	workload string
}

// SymptomOf is the symptom of one result of a run.
func SymptomOf(r Result, of *trial.Result) Symptom {
	if r == Failed {
		return Symptom{Result: r, text: of.FailedAt}
	}
	return Symptom{Result: r, text: of.Symptoms[r.Kind]}
}

// sample keeps a witness if it is the simplest with its symptom.
func (c *Cell) sample(r Result, w Witness) {
	s := SymptomOf(r, w.Result)
	if former, exists := c.Samples[s]; s.text != "" && (!exists || simplerFirst(w, former) < 0) {
		c.Samples[s] = w
	}
}

// Symptoms lists those of Samples, the simplest run first.
func (c *Cell) Symptoms() []Symptom {
	return slices.SortedFunc(maps.Keys(c.Samples), func(a, b Symptom) int {
		return cmp.Or(simplerFirst(c.Samples[a], c.Samples[b]), cmp.Compare(a.Result.Key, b.Result.Key),
			cmp.Compare(a.text, b.text), cmp.Compare(a.workload, b.workload))
	})
}
