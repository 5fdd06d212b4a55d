package liveness

import (
	"time"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// EndlessCalls finds the calls that stay open although nothing keeps them from it, see history.Event.Endless. Those
// of a job must have had a free lock for the bound. Another violation of the property explains such a call already.
func EndlessCalls(tl *timeline.Timeline, bound time.Duration, f *findings.List) {
	if len(f.Violations) > 0 || tl.End == none {
		return
	}
	for id := range tl.Operations {
		o := &tl.Operations[id]
		call := &tl.Events[o.Call]
		if !call.Endless {
			continue
		}
		from, to := max(call.Time, tl.TimeAt(tl.Live)), tl.TimeAt(tl.End)
		what, although := findings.Sentence("the %s of %s", o.F(), call.Key), "no fault was in force"
		if tl.Header.Job != nil {
			from, what, although = max(from, unusedFrom(tl)), "a call of the job", "the lock was free, "+although+","
			if call.F == history.Release {
				what += " that had worked"
			}
		}
		if from < to && to > tl.Header.Resends.Due(from, bound) {
			f.Add(findings.Violation{Kind: findings.KindPending, Key: call.Key, From: from, To: to}, []int{o.Call},
				[]int{o.Client},
				"%s by %s did not return between %s and %s, although %s and its requests were answered", what,
				tl.ClientName(o.Client), from, to+openFor(tl), although)
		}
	}
}

// unusedFrom is the time from which nobody had a job's lock or did its work. That is never if the lock is not known.
func unusedFrom(tl *timeline.Timeline) time.Duration {
	if !tl.Owners.Complete() {
		return timeline.Never.Time
	}
	from := tl.Owners.FreeFrom()
	for _, w := range tl.Works() {
		from = max(from, w.End.Time)
	}
	return from
}

// openFor is for how long after the workload the endless calls are known to have stayed open.
func openFor(tl *timeline.Timeline) time.Duration {
	if tl.Header.Checks == nil {
		return 0
	}
	return tl.Header.Checks.OpenFor
}
