package recorded

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// conditionOfPass qualifies a pass of mutual exclusion that needs clients to count their lease from the call, which a
// file does not show. It returns "" if clients that count from the reply would not overlap either.
func conditionOfPass(tl *timeline.Timeline) string {
	if !tl.IsExternal || !slices.ContainsFunc(tl.Locks, hasExpiredClaim) {
		return ""
	}
	fromReply := *tl.History
	fromReply.Events = slices.Clone(tl.Events)
	for i := range fromReply.Events {
		e := &fromReply.Events[i]
		lease := cmp.Or(e.Lease, tl.Header.Lease)
		if e.Assumed && lease > 0 {
			e.Deadline = e.Time + min(lease, math.MaxInt64-e.Time)
		}
	}
	overlap, found := exclusion.LongestOverlap(checker.NewTimeline(&fromReply))
	if !found {
		return ""
	}
	return fmt.Sprintf(" if clients count their lease from the call; if they count from the reply, the longest overlap "+
		"is %s: %s", quantity.Length(overlap.To-overlap.From), overlap.Text)
}

func hasExpiredClaim(lock *timeline.Lock) bool {
	return slices.ContainsFunc(lock.Claims, func(c timeline.Claim) bool { return c.Ending == timeline.EndsExpired })
}
