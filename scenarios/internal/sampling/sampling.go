// Package sampling says where the default suite runs fewer seeds than a scenario has.
package sampling

import "slices"

// halved search for a window at one request, which the enumerated cases hit directly. Half of the seeds is still a
// whole pass through the fault table. Their variants for readers and keys have no more than that to begin with.
var halved = []string{
	"acquire-faults", "release-faults", "renewal-faults", "handoff", "stampede",
	// These have only faults that are disturbances too. TestYield in internal/tests/programs/generated measures the loss.
	"job-release-faults", "job-renewal-faults", "job-crash", "job-partition", "job-paused",
	"loop-crash", "loop-partition", "loop-paused", "loop-stop", "loop-stop-early",
}

// Halved reports whether a user-supplied lock runs only the first half of a scenario's seeds by default.
func Halved(scenario string) bool { return slices.Contains(halved, scenario) }
