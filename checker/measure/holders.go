package measure

import (
	"cmp"

	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
)

// mostHolders is the largest number of simultaneous holds of one key during an overlap; 0 if there was none.
func (r *Run) mostHolders() int {
	if r.Header.HasTableResults() {
		return anomaly.OverlapsIn(r.History).MostHolders
	}
	return exclusion.MostHolders(cmp.Or(r.measured, r.Timeline))
}
