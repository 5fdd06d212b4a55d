package checker

import (
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// endlessCalls finds the calls that stay open although nothing keeps them from it, see history.Event.Endless. Those
// of a job must have had a free lock for the bound. Another violation of the property explains such a call already.
func (tl *Timeline) endlessCalls(bound time.Duration, f *findings) {
	if len(f.violations) > 0 || tl.end == none {
		return
	}
	for id := range tl.operations {
		o := &tl.operations[id]
		call := &tl.Events[o.call]
		if !call.Endless {
			continue
		}
		from, to := max(call.Time, tl.timeAt(tl.live)), tl.timeAt(tl.end)
		what, although := sentence("the %s of %s", o.f(), call.Key), "no fault was in force"
		if tl.Header.Job != nil {
			from, what, although = max(from, tl.unusedFrom()), "a call of the job", "the lock was free, "+although+","
			if call.F == history.Release {
				what += " that had worked"
			}
		}
		if from < to && to > tl.Header.Resends.Due(from, bound) {
			f.add(Violation{Kind: KindPending, Key: call.Key, From: from, To: to}, []int{o.call}, []int{o.client},
				"%s by %s did not return between %s and %s, although %s and its requests were answered", what,
				tl.name(o.client), from, to+tl.openFor(), although)
		}
	}
}

// unusedFrom is the time from which nobody had a job's lock or did its work. That is never if the lock is not known.
func (tl *Timeline) unusedFrom() time.Duration {
	if !tl.owners.Complete() {
		return never.time
	}
	from := tl.owners.FreeFrom()
	for _, w := range tl.works() {
		from = max(from, w.end.time)
	}
	return from
}

// openFor is for how long after the workload the endless calls are known to have stayed open.
func (tl *Timeline) openFor() time.Duration {
	if tl.Header.Checks == nil {
		return 0
	}
	return tl.Header.Checks.OpenFor
}
