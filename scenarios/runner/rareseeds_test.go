package runner

import (
	"testing"

	"github.com/picklock-dev/picklock/scenarios"
)

// In these seeds the simulator or the checker could blame a correct lock.
func TestRareSeedsOnZooKeeper(t *testing.T) {
	for _, c := range []struct {
		about, scenario, lock string
		seed                  uint64
	}{
		{"a server is elected while it asks another to lead", "zk-ensemble", "zk/locker", 106127},
		{"the session of an earlier process expires", "zk-swarm", "zk/locker", 109878},
		{"a node is deleted in the last tick of its session", "zk-ensemble", "zk/fair-repaired", 104557},
	} {
		scenario, err := scenarios.Load(c.scenario)
		if err != nil {
			t.Fatal(err)
		}
		outcome, err := Finish(t, Setup{Scenario: scenario, Implementation: c.lock, Seed: c.seed})
		if err != nil {
			t.Fatal(err)
		}
		if choice, violated := outcome.Find(Wanted{}); violated {
			t.Errorf("%s: %s", c.about, choice.Violation.Text)
		}
	}
}
