package measure

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/picklock-dev/picklock/checker"
)

// HandOverTimes is how long handoffs took: from the end of the hold that made room for a grant to that grant, if a
// client waited all that time. For a reader's grant it must be that reader, since other readers never kept it out.
func (r *Run) HandOverTimes() Distribution { return r.handoffsAfter(-1) }

// demand is what a call or a hold takes.
type demand struct{ lock, keys string }

func (r *Run) handoffsAfter(from time.Duration) Distribution {
	grants, waits := make(map[int64]*Call, len(r.Holds)), map[demand]waitLog{}
	for i := range r.Calls {
		c := &r.Calls[i]
		if c.Acquires() && c.Outcome == Done {
			grants[r.Events[c.end].Index] = c
		}
		if of := (demand{c.Key, c.Keys}); c.Waits() {
			waits[of] = waits[of].with(c)
		}
	}
	var all Distribution
	var earlier []checker.Claim
	for i, h := range r.Holds {
		if i > 0 && h.Lock != r.Holds[i-1].Lock {
			earlier = nil
		}
		grant := grants[h.Acquire]
		delete(grants, h.Acquire) // a hold that a late renewal resumes has no grant of its own
		last := sort.Search(len(earlier), func(n int) bool { return checker.Conflicts(r.Timeline, h, earlier[:n+1]) })
		if grant != nil && last < len(earlier) && h.Start > from {
			waiters, freed := waits[demand{grant.Key, grant.Keys}], earlier[last].End
			if h.Read {
				waiters = waitLog{}.with(grant)
			}
			if freed <= h.Start && waiters.covers(freed, h.Start) {
				all = append(all, int64(h.Start-freed))
			}
		}
		earlier = withHold(earlier, h, max(r.Header.Permits, 1))
	}
	return Merge(all)
}

// withHold adds a hold to a list in which the last to end comes first. Of each kind of hold, only as many as there are
// permits can matter.
func withHold(holds []checker.Claim, h checker.Claim, permits int) []checker.Claim {
	at, _ := slices.BinarySearchFunc(holds, h, func(a, b checker.Claim) int { return cmp.Compare(b.End, a.End) })
	alike := 0
	return slices.DeleteFunc(slices.Insert(holds, at, h), func(other checker.Claim) bool {
		if other.Keys != h.Keys || other.Read != h.Read {
			return false
		}
		alike++
		return alike > permits
	})
}

// waitLog has the start of each wait, with the latest end of the waits up to it.
type waitLog []Period

func (l waitLog) with(c *Call) waitLog {
	until := c.Time + c.Took
	if len(l) > 0 {
		until = max(until, l[len(l)-1].To)
	}
	return append(l, Period{c.Time, until})
}

// covers reports whether one wait lasted from an instant to another.
func (l waitLog) covers(from, to time.Duration) bool {
	begun := sort.Search(len(l), func(i int) bool { return l[i].From > from })
	return begun > 0 && l[begun-1].To > from && l[begun-1].To >= to
}
