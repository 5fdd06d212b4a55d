package liveness

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/internal/threshold"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// UndeclaredRefusals has, for each lock, a client whose acquires all ended in errors after the faults, and only
// because others had the lock. Such a lock gives up with an error of its own.
func UndeclaredRefusals(tl *timeline.Timeline) (refusals []findings.Violation) {
	if tl.Err != nil || tl.Healed == none {
		return nil
	}
	for _, log := range tl.Locks {
		all, unexplained := findings.List{Timeline: tl, Limit: 1}, findings.List{Timeline: tl, Limit: 1}
		checkErrors(tl, log, (*timeline.Timeline).TimedOut, 0, &all)
		checkErrors(tl, log, gaveUpWaiting, 0, &unexplained)
		if len(unexplained.Violations) == 0 {
			refusals = append(refusals, all.Violations...)
		}
	}
	return refusals
}

// gaveUpWaiting reports whether the error of an acquire is a refusal: its time was up, or it asked for a taken lock.
func gaveUpWaiting(tl *timeline.Timeline, o *timeline.Operation) bool {
	return tl.TimedOut(o) || tl.Events[o.Ret].Contended && takenByOthers(tl, o)
}

// takenByOthers reports whether the lock was another client's during an acquire. On the server, a hold begins within
// its acquire and ends within its release, or a lease later. What the faults have left there also keeps it taken.
func takenByOthers(tl *timeline.Timeline, o *timeline.Operation) bool {
	called, lease := tl.Events[o.Call].Time, tl.Header.Lease
	if tl.Healed == none { // packet loss can leave a key at any time
		return true
	} else if len(tl.Impacts) > 0 && called < tl.Events[tl.Healed].Time+tl.Resending+tolerance.LeftoverLeases*lease {
		return true
	}
	return slices.ContainsFunc(tl.Locks[o.Lock].Holds, func(held timeline.Claim) bool {
		lingers := lease
		if held.GivenUp() {
			lingers = threshold.RoundTrips
		}
		return held.Client != o.Client && tl.Operations[held.Acquire].Call < o.Ret && called-lingers <= held.End.Time &&
			held.Rivals(tl.AccessOf(o))
	})
}
