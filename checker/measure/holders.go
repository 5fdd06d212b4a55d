package measure

import (
	"cmp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
)

// mostHolders is the largest number of simultaneous holds of one key during an overlap; 0 if there was none.
func (r *Run) mostHolders() (most int) {
	if r.Header.HasTableResults() {
		return anomaly.OverlapsIn(r.History).MostHolders
	}
	var active []checker.Claim
	for _, h := range cmp.Or(r.measured, r.Timeline).Claims() { // by their lock and start
		if h.End <= h.Start {
			continue
		}
		active = slices.DeleteFunc(active, func(other checker.Claim) bool {
			return other.Lock != h.Lock || other.End <= h.Start
		})
		if len(active) > 0 && r.Conflicts(h, active) {
			for key := range strings.SplitSeq(h.Keys, " ") {
				most = max(most, 1+holdersOf(key, active))
			}
		}
		active = append(active, h)
	}
	return most
}

func holdersOf(key string, holds []checker.Claim) (n int) {
	for _, h := range holds {
		if slices.Contains(strings.Split(h.Keys, " "), key) {
			n++
		}
	}
	return n
}
