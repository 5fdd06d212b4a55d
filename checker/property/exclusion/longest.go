package exclusion

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// LongestOverlap describes the longest conflict between claims. Check lists only the earliest ones.
func LongestOverlap(tl *timeline.Timeline) (longest findings.Violation, found bool) {
	length := func(v findings.Violation) time.Duration { return v.To - v.From }
	for _, log := range tl.Locks {
		for c, open := range Conflicts(tl, log.Claims) {
			end := open.conflictEnd(c)
			if found && end.Time-c.Start.Time <= length(longest) {
				continue
			}
			rivals := open.lastRivalsOf(c, tl.Permits())
			f := findings.List{Timeline: tl, Limit: len(rivals)}
			describeConflict(tl, log, c, rivals, end, &f)
			longest = slices.MaxFunc(f.Violations, func(x, y findings.Violation) int {
				return cmp.Compare(length(x), length(y))
			})
			found = true
		}
	}
	return longest, found
}
