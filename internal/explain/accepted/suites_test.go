package accepted

import (
	"slices"
	"testing"
)

func TestSuitesOfReleases(t *testing.T) {
	for scenario, first := range map[string]int{
		"crash": 0, "crash-read": 0, "extremes": 1, "job-steps": 2, "cluster-down": 3, "replica-partition-keys": 3,
		"unreleased": -1,
	} {
		if got := slices.IndexFunc(Suites(), func(had func(string) bool) bool { return had(scenario) }); got != first {
			t.Errorf("%s is first in suite %d, want %d", scenario, got, first)
		}
	}
}
