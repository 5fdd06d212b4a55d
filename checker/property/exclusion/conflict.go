package exclusion

import (
	"time"

	"github.com/picklock-dev/picklock/checker/timeline"
)

// Admits is the conflict rule: a hold may begin if its rivals leave it enough permits. A mutex has one key, one permit
// and no readers.
func Admits(tl *timeline.Timeline, a timeline.Access, holders []*timeline.Claim) bool {
	taken := 0
	for _, c := range holders {
		taken += a.TakenBy(c.Access)
	}
	return leavesRoom(tl, a, taken)
}

func leavesRoom(tl *timeline.Timeline, a timeline.Access, taken int) bool {
	return tl.Permits()-taken > int(a.Extra)
}

// readersAlone reports whether all holds were those of readers, one after the other.
func readersAlone(tl *timeline.Timeline) bool {
	for _, log := range tl.Locks {
		for c, open := range entries(tl, log.Claims) {
			if !c.Read || !open.isEmpty() {
				return false
			}
		}
	}
	return true
}

// Overlap is a time in which a lock had holders that exclude each other.
type Overlap struct{ From, To time.Duration }

// Overlaps lists these times for one lock, in order and disjoint.
func Overlaps(tl *timeline.Timeline, lock string) (all []Overlap) {
	k, known := tl.ByKey[lock]
	if !known {
		return nil
	}
	for c, open := range Conflicts(tl, tl.Locks[k].Claims) {
		to := open.conflictEnd(c).Time
		if last := len(all) - 1; last >= 0 && c.Start.Time <= all[last].To {
			all[last].To = max(all[last].To, to)
		} else {
			all = append(all, Overlap{c.Start.Time, to})
		}
	}
	return all
}

// MostHolders is the largest number of simultaneous holds of one key during an overlap; 0 if there was none.
func MostHolders(tl *timeline.Timeline) (most int) {
	for _, log := range tl.Locks {
		for c, open := range Conflicts(tl, log.Claims) {
			for key := range max(len(tl.Keys), 1) {
				hasKey := func(a timeline.Access) bool { return a.Keys&(1<<key) != 0 }
				if hasKey(c.Access) {
					most = max(most, 1+open.count(hasKey))
				}
			}
		}
	}
	return most
}
