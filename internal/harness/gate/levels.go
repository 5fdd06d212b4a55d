package gate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/panics"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/summary"
)

// rerank describes each defect by its counterexample, and then numbers those. A level rises only if a shrunk run needs
// less than any seed did. Only defects that fail the gate are shrunk, so its conclusion stays.
func rerank(defects []decide.Defect, all []summary.Counterexample) {
	for i := range all {
		c := &all[i]
		k := slices.IndexFunc(defects, c.Same)
		if k < 0 || c.Found.Outcome == nil || c.Found.Warning != "" {
			continue
		}
		run, choice := c.Found.Outcome, c.Found.Choice
		if c.Shrunk != nil {
			run, choice = c.Shrunk.Outcome, c.Shrunk.Choice
		}
		err := panics.Catch(func() {
			own := c.Described()
			described, _ := own.DescribedBy(run, choice)
			c.Describe(described)
			defects[k] = c.Defect
		})
		if err != nil {
			c.Shrunk, c.Err = nil, fmt.Errorf("it could not be explained: %w", err)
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
