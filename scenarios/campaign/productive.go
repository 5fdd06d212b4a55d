package campaign

import "slices"

// productive has the scenarios whose first seed finds the most further defects of the corpus for its cost, best first.
// TestScenarioYield in internal/tests/programs/corpus prints them. The others follow in the order of their suite.
var productive = []string{
	"loop-stop", "job-overrun", "job-cancelled", "job-crash",
	"permits-shared-handle", "query-faults", "lease-per-reentry", "reentry-after-loss", "reentry-faults",
	"production-reentry", "slow-renewal", "extend-late", "slow-clock", "permits-per-call", "downgrade",
	"early-expiry", "eviction", "late-start", "takeover", "lost-release", "try-faults", "ensemble-behind",
	"busy-waiting", "server-away", "prompt", "refused-writes", "mixed-leases",
	"job-longest", // it shows too short a lease without a fault, and so with the plainest cause
}

// productiveRank is lower for a scenario that should run sooner.
func productiveRank(scenario string) int {
	if i := slices.Index(productive, scenario); i >= 0 {
		return i
	}
	return len(productive)
}
