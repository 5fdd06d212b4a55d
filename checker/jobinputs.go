package checker

import (
	"math/bits"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// inputsOf has a bit for each input of a call, and all bits if it has none.
func (tl *Timeline) inputsOf(c *keys.Call) uint64 { return tl.keySet(c.Keys) }

// callsOn and worksOn list those that have one of some inputs.
func (tl *Timeline) callsOn(inputs uint64) []*keys.Call {
	calls := slices.Clone(tl.owners.Calls())
	return slices.DeleteFunc(calls, func(c *keys.Call) bool { return tl.inputsOf(c)&inputs == 0 })
}

func (tl *Timeline) worksOn(inputs uint64) []claim {
	return slices.DeleteFunc(slices.Clone(tl.works()), func(w claim) bool { return w.keys&inputs == 0 })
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
func (tl *Timeline) metStandingLock(since time.Duration, c *keys.Call) bool {
	return tl.followsLock() && !tl.ignoredLock(c) &&
		slices.ContainsFunc(tl.owners.Tenures(), func(t *ownership.Tenure) bool {
			l, by := t.Life, t.Taken().Call
			return l.From <= since && c.Time < l.To && (by == nil || tl.inputsOf(by)&tl.inputsOf(c) != 0) &&
				tl.jumped(none, l.From, c.Time) == 0 && !tl.owners.TookOver(c, t.Taken().Key) &&
				!tl.owners.HasResult(t, c.End)
		})
}

// deadlocks finds two calls on the same two inputs that each have a lock key, and wait while nobody works.
func (tl *Timeline) deadlocks(f *findings) {
	if !tl.multiKey || !tl.owners.Complete() {
		return
	}
	var taken []*ownership.Write
	for _, t := range tl.owners.Tenures() {
		v := t.Taken()
		if v.Call == nil || !v.Created || v.Position > min(decidedAt(v.Call), tl.firstObstruction()) {
			continue
		}
		for _, w := range taken {
			common := tl.inputsOf(v.Call) & tl.inputsOf(w.Call)
			from, next := v.Time, tl.nextWork(v.Position, tl.inputsOf(v.Call)|tl.inputsOf(w.Call))
			to := min(t.End, w.Tenure.End, tl.timeAt(min(decidedAt(v.Call), decidedAt(w.Call), next, tl.firstObstruction())))
			if w.Call != v.Call && bits.OnesCount64(common) > 1 && to-from >= tl.Header.Lease/deadlockPart {
				f.add(Violation{Kind: KindKeyOrder, Key: tl.Header.Lock, From: from, To: to},
					[]int{w.Call.Begin, v.Call.Begin, w.Position, v.Position}, []int{tl.caller(v.Call), tl.caller(w.Call)},
					"%s had %s and %s had %s, and both waited %s", tl.Name(w.Call.Process), w.Key, tl.Name(v.Call.Process), v.Key,
					quantity.Span(from, to))
				return
			}
		}
		taken = append(taken, v)
	}
}
