package verify

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Overlaps compares two checks that share no rule. Package anomaly must see an overlap in the workload exactly if the
// checker has found or excused one, and both must see the first at the same time.
func Overlaps(o *runner.Outcome) error {
	if o.Timeline == nil || o.Timeline.Err != nil {
		return nil
	}
	var theirs []checker.Violation
	// A violated verdict only counts its excused overlaps. The work of two periods of a job is no conflict.
	untimed := o.Timeline.Header.Job != nil && o.Timeline.Header.Job.Every > 0
	for _, v := range checker.CheckTimeline(o.Timeline, o.Judging) {
		// again, since a worker's verdicts lack the excused overlaps
		if v.Property != checker.MutualExclusion {
			continue
		} else if v.Skipped || v.GaveUp {
			return nil
		}
		theirs, untimed = slices.Clone(v.Violations), untimed || v.Result == checker.Violated && v.Exempted > 0
		for _, excused := range v.ExcusedOverlaps {
			theirs = append(theirs, excused.Overlap)
		}
	}
	theirs = slices.DeleteFunc(theirs, func(v checker.Violation) bool {
		return v.Kind != findings.KindOverlap || o.End > 0 && v.From > o.End
	})
	slices.SortStableFunc(theirs, func(a, b checker.Violation) int { return cmp.Compare(a.From, b.From) })
	ours := slices.DeleteFunc(anomaly.Check(o.Timeline.History).Anomalies, func(a anomaly.Anomaly) bool {
		return a.Kind != anomaly.Overlap
	})
	switch {
	case len(theirs) > 0 && (len(ours) == 0 || ours[0].From > theirs[0].From):
		return fmt.Errorf("only the checker sees that %s", theirs[0].Text)
	case len(ours) > 0 && !untimed && (len(theirs) == 0 || ours[0].From < theirs[0].From):
		return fmt.Errorf("the checker neither reports nor excuses the overlap from %v to %v", ours[0].From, ours[0].To)
	}
	return nil
}
