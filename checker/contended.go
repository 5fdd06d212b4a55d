package checker

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
)

// UndeclaredRefusals has, for each lock, a client whose acquires all ended in errors after the faults, and only
// because others had the lock. Such a lock gives up with an error of its own.
func (tl *Timeline) UndeclaredRefusals() (refusals []Violation) {
	if tl.Err != nil || tl.healed == none {
		return nil
	}
	for _, log := range tl.locks {
		all, unexplained := findings{tl: tl, cap: 1}, findings{tl: tl, cap: 1}
		tl.judgeErrors(log, tl.timedOut, 0, &all)
		tl.judgeErrors(log, tl.gaveUpWaiting, 0, &unexplained)
		if len(unexplained.violations) == 0 {
			refusals = append(refusals, all.violations...)
		}
	}
	return refusals
}

// gaveUpWaiting reports whether the error of an acquire is a refusal: its time was up, or it asked for a taken lock.
func (tl *Timeline) gaveUpWaiting(o *operation) bool {
	return tl.timedOut(o) || tl.Events[o.ret].Contended && tl.takenByOthers(o)
}

// takenByOthers reports whether the lock was another client's during an acquire. On the server, a hold begins within
// its acquire and ends within its release, or a lease later. What the faults have left there also keeps it taken.
func (tl *Timeline) takenByOthers(o *operation) bool {
	called, lease := tl.Events[o.call].Time, tl.Header.Lease
	if tl.healed == none { // packet loss can leave a key at any time
		return true
	} else if len(tl.impacts) > 0 && called < tl.Events[tl.healed].Time+tl.resending+tolerance.LeftoverLeases*lease {
		return true
	}
	return slices.ContainsFunc(tl.locks[o.lock].holds, func(held claim) bool {
		lingers := lease
		if held.givenUp() {
			lingers = roundTrips
		}
		return held.client != o.client && tl.operations[held.acquire].call < o.ret && called-lingers <= held.end.time &&
			held.rivals(tl.accessOf(o))
	})
}
