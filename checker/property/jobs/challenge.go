package jobs

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/internal/threshold"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// HasFault reports whether any fault was injected.
func HasFault(tl *timeline.Timeline) bool { return len(tl.Impacts) > 0 }

// CallsOverlap reports whether a call began before the one before it had ended.
func CallsOverlap(tl *timeline.Timeline) bool {
	calls := tl.Owners.Calls()
	for i := 1; i < len(calls); i++ {
		if calls[i].Begin < calls[i-1].End {
			return true
		}
	}
	return false
}

// CalledDuringWork reports whether a call wanted an input while another worked on it.
func CalledDuringWork(tl *timeline.Timeline) bool {
	return slices.ContainsFunc(tl.Works(), func(w timeline.Claim) bool {
		return slices.ContainsFunc(tl.Owners.Calls(), func(c *keys.Call) bool {
			return decidedAt(c) > w.Start.Position && tl.InstantOf(c.Begin).Before(w.End) && inputsOf(tl, c)&w.Keys != 0
		})
	})
}

// OutlivedItsLock reports whether another machine took a lock between the start of a call's work and its return.
func OutlivedItsLock(tl *timeline.Timeline) bool {
	return FollowsLock(tl) && slices.ContainsFunc(tl.Owners.Calls(), func(c *keys.Call) bool {
		byRival := func(t *ownership.Tenure) bool {
			w := t.Taken()
			return c.Work < w.Position && w.Position <= c.End && w.Created && w.Machine != c.Node &&
				(w.Call == nil || inputsOf(tl, w.Call)&inputsOf(tl, c) != 0)
		}
		return c.Work != none && c.Returned && slices.ContainsFunc(tl.Owners.Tenures(), byRival)
	})
}

// explainsSkips reports whether a call that a leaked lock keeps out can be told from one that has nothing to do.
func explainsSkips(tl *timeline.Timeline) bool { return !tl.Header.Job.MaySkip || FollowsLock(tl) }

// CalledAfterReleaseWasDue reports whether, without a fault, a call began when an earlier one had to have released.
func CalledAfterReleaseWasDue(tl *timeline.Timeline) bool {
	calls, firstFault := tl.Owners.Calls(), firstObstruction(tl)
	return tl.Owners.Complete() && explainsSkips(tl) && slices.ContainsFunc(calls, func(c *keys.Call) bool {
		return c.Work != none && c.Returned && slices.ContainsFunc(calls, func(later *keys.Call) bool {
			return later.Begin < firstFault && testsRelease(tl, c, later)
		})
	})
}

// OwedWorkAfterFault reports whether the history goes on after a fault until the job has to work again.
func OwedWorkAfterFault(tl *timeline.Timeline) bool {
	return HasFault(tl) && explainsSkips(tl) &&
		tl.TimeAt(len(tl.Events))-tl.Impacts[0].From >= tl.Header.Job.Every/threshold.MarkerPart
}

// testsRelease reports whether a later call wanted the lock of c when c had to have released it.
func testsRelease(tl *timeline.Timeline, c, later *keys.Call) bool {
	due := tl.TimeAt(c.End) + max(tl.Header.Lease/threshold.ReleasePart, tl.Header.Job.Every)
	return later.Time > due && inputsOf(tl, later)&inputsOf(tl, c) != 0 && !ignoredLock(tl, later)
}

// ignoredLock reports whether a call returned without a request for the lock, such as one for an order that is paid.
func ignoredLock(tl *timeline.Timeline, c *keys.Call) bool {
	return c.Returned && tl.Events[c.End].Aside
}
