package jobs

import (
	"math/bits"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/internal/threshold"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// inputsOf has a bit for each input of a call, and all bits if it has none.
func inputsOf(tl *timeline.Timeline, c *keys.Call) uint64 { return tl.KeySet(c.Keys) }

// callsOn and worksOn list those that have one of some inputs.
func callsOn(tl *timeline.Timeline, inputs uint64) []*keys.Call {
	calls := slices.Clone(tl.Owners.Calls())
	return slices.DeleteFunc(calls, func(c *keys.Call) bool { return inputsOf(tl, c)&inputs == 0 })
}

func worksOn(tl *timeline.Timeline, inputs uint64) []timeline.Claim {
	return slices.DeleteFunc(slices.Clone(tl.Works()), func(w timeline.Claim) bool { return w.Keys&inputs == 0 })
}

// decidedAt is the position at which a call began to work, or else ended.
func decidedAt(c *keys.Call) int {
	if c.Work != none {
		return c.Work
	}
	return c.End
}

// metStandingLock reports whether a call asked for the lock, and a lock key of its inputs had existed since a time. A
// skip of a job that may have nothing to do says nothing by itself. For example, a call that finds its receipt and
// returns was not kept out, whatever has become of the lock. Nor was one that took the key over.
func metStandingLock(tl *timeline.Timeline, since time.Duration, c *keys.Call) bool {
	return FollowsLock(tl) && !ignoredLock(tl, c) &&
		slices.ContainsFunc(tl.Owners.Tenures(), func(t *ownership.Tenure) bool {
			l, by := t.Life, t.Taken().Call
			return l.From <= since && c.Time < l.To && (by == nil || inputsOf(tl, by)&inputsOf(tl, c) != 0) &&
				tl.Jumped(none, l.From, c.Time) == 0 && !tl.Owners.TookOver(c, t.Taken().Key) &&
				!tl.Owners.HasResult(t, c.End)
		})
}

// deadlocks finds two calls on the same two inputs that each have a lock key, and wait while nobody works.
func deadlocks(tl *timeline.Timeline, f *findings.List) {
	if !tl.MultiKey || !tl.Owners.Complete() {
		return
	}
	var taken []*ownership.Write
	for _, t := range tl.Owners.Tenures() {
		v := t.Taken()
		if v.Call == nil || !v.Created || v.Position > min(decidedAt(v.Call), firstObstruction(tl)) {
			continue
		}
		for _, w := range taken {
			common := inputsOf(tl, v.Call) & inputsOf(tl, w.Call)
			from, next := v.Time, nextWork(tl, v.Position, inputsOf(tl, v.Call)|inputsOf(tl, w.Call))
			to := min(t.End, w.Tenure.End, tl.TimeAt(min(decidedAt(v.Call), decidedAt(w.Call), next, firstObstruction(tl))))
			if w.Call != v.Call && bits.OnesCount64(common) > 1 && to-from >= tl.Header.Lease/threshold.DeadlockPart {
				f.Add(findings.Violation{Kind: findings.KindKeyOrder, Key: tl.Header.Lock, From: from, To: to},
					[]int{w.Call.Begin, v.Call.Begin, w.Position, v.Position}, []int{tl.Caller(v.Call), tl.Caller(w.Call)},
					"%s had %s and %s had %s, and both waited %s", tl.Name(w.Call.Process), w.Key, tl.Name(v.Call.Process), v.Key,
					quantity.Span(from, to))
				return
			}
		}
		taken = append(taken, v)
	}
}
