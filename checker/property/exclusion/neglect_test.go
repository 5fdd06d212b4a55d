package exclusion

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// Holds of one history can have different leases.
func TestDefaultRenewalPaceFollowsEachLease(t *testing.T) {
	tl := timeline.New(&history.History{}, new(Rule))
	for _, lease := range []time.Duration{time.Second, time.Minute} {
		if got := new(Rule).renewalPace(tl, lease); got != lease/2 {
			t.Errorf("without a renewal, a lease of %v has the pace %v", lease, got)
		}
	}
}
