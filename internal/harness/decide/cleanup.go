package decide

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// checkCleanUp returns an error if a lock declares that it cleans up, and its fixed lease made every scenario for that
// too short to tell a cleanup from an expiry.
func checkCleanUp(rows []*campaign.Row, lock campaign.Description) error {
	if !lock.Guarantees.CleansUp {
		return nil
	}
	without := lock
	without.Guarantees.CleansUp = false
	general, untested := without.Suite(), false
	for _, row := range rows {
		if slices.ContainsFunc(general, func(s *scenarios.Scenario) bool { return s.Name == row.Scenario.Name }) {
			continue
		}
		if untested = row.Showing(scenarios.FixedLease).Seeds > 0; !untested {
			return nil
		}
	}
	if !untested {
		return nil
	}
	return fmt.Errorf("the lock's cleanup was not checked, because it keeps a lease of %v where a long one is needed: "+
		"take the lease from the machine, or do not declare that it cleans up", lock.Lease)
}
