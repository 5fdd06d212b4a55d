package checker

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// Holds of one history can have different leases.
func TestDefaultRenewalPaceFollowsEachLease(t *testing.T) {
	tl := NewTimeline(&history.History{})
	for _, lease := range []time.Duration{time.Second, time.Minute} {
		if got := tl.renewalPace(lease); got != lease/2 {
			t.Errorf("without a renewal, a lease of %v has the pace %v", lease, got)
		}
	}
}
