package search

import (
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// 09924f68 saved a failover of redis/locker with Z1, a pattern of ZooKeeper. It never gave that run R5.
func TestReplayWithAWithdrawnPattern(t *testing.T) {
	s, err := scenarios.Load("failover")
	if err != nil {
		t.Fatal(err)
	}
	setup := runner.Setup{Scenario: s, Implementation: "redis/locker"}
	for setup.Seed = 1; setup.Seed <= 20; setup.Seed++ {
		outcome, err := runner.Finish(t, setup)
		if err != nil {
			t.Fatal(err)
		}
		choice, found := outcome.Find(runner.Wanted{Property: checker.MutualExclusion})
		if !found {
			continue
		}
		for code, want := range map[string]bool{"R14": true, "Z1": true, "R5": false} {
			replay := ReplayOf(setup, outcome, choice)
			replay.Mechanism = code
			if played, err := replay.Play(t, setup); err != nil || played.Shows != want {
				t.Errorf("with %s the replay must show the violation: %t; error: %v", code, want, err)
			}
		}
		return
	}
	t.Fatal("no seed has two holders")
}
