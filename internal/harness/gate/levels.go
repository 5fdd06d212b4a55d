package gate

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/summary"
)

// rerank gives each defect what its shrunk counterexample needs, if that is less than any seed did, and then numbers
// the counterexamples. Only defects that fail the gate are shrunk, so its conclusion stays.
func rerank(defects []decide.Defect, all []summary.Counterexample) {
	for i := range all {
		c := &all[i]
		if k := slices.IndexFunc(defects, c.Same); k >= 0 && c.Shrunk != nil {
			defects[k].Defect = defects[k].ShownBy(c.Shrunk.Outcome, c.Shrunk.Choice)
			c.Severity, c.Fix, c.Source = defects[k].Severity, defects[k].Fix, defects[k].Source
		}
	}
	decide.Rank(defects)
	major := decide.Showing(defects)
	for i := range all {
		all[i].Number = 1 + slices.IndexFunc(major, all[i].Same)
	}
	last := len(major) + 1
	slices.SortStableFunc(all, func(a, b summary.Counterexample) int {
		return cmp.Or(a.Number, last) - cmp.Or(b.Number, last)
	})
}
