package warning

import (
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// reactionPart divides the lease into the time that a job gets to stop its work.
const reactionPart = 10

// ignoredLoss finds work that went on although the job had asked for its key, and that had expired or was another's.
func ignoredLoss(r *Recording) string {
	if job := r.Header.Job; job != nil && job.Concurrent { // a request may be that of another call
		return ""
	}
	owners := ownership.Of(r.History)
	for i := range r.Events {
		work := &r.Events[i]
		if work.F != history.Acquire || work.Type != history.OK || work.Traffic == nil {
			continue
		}
		length := slices.IndexFunc(r.Events[i:], func(e history.Event) bool {
			return e.CallID == work.CallID && e.F == history.Release
		})
		own := owners.Kept(work.Node, owners.CallOf(work).Begin, i+length)
		if length < 0 || len(own) == 0 || !owners.KeysKnown() {
			continue
		}
		lost, end := time.Duration(0), r.Events[i+length].Time
		for _, w := range own {
			lost = max(lost, w.Tenure.Life.To)
		}
		for _, a := range work.Traffic.Attempts {
			if a.OwnKey && !a.Failed && a.Sent > max(lost, work.Time) && end-a.Ended > r.Header.Lease/reactionPart &&
				!r.faultOn(work.Node, a.Sent, end) {
				return fmt.Sprintf("%s worked on for %v after it had asked for %s and that was no longer its own; "+
					"stop the work when a renewal is refused", work.Node, millis(end-a.Ended), visible.Line(own[0].Key))
			}
		}
	}
	return ""
}

// faultOn reports whether a fault can have held up a machine at some time between two others.
func (r *Recording) faultOn(machine string, from, to time.Duration) bool {
	return impact.In(r.History).Has(func(i impact.Impact) bool {
		return i.Machine == machine && i.Effect != impact.Drifts && i.From < to && i.To > from
	})
}
