package campaign

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// correctLocks are those of this module, with the number of servers that keep them.
var correctLocks = map[string]int{
	"redis/setnx-px": 1, "redis/getset-repaired": 1, "redis/pubsub": 1, "redis/redlock": 3, "zk/fair-repaired": 1,
}

// TestSuite holds the correct locks of this module to the suite. Unlike a lock from elsewhere they are judged by their
// records too. Over the wire the tests of the front door run the same locks.
func TestSuite(t *testing.T) {
	long.ForRelease(t)
	for _, lock := range slices.Sorted(maps.Keys(correctLocks)) {
		suiteHolds(t, lock, "", scenarios.SeedsUpTo(5), runner.Direct, runner.Wire)
	}
}

// TestOnceBlamed runs seeds in which a correct lock was blamed for what it cannot help.
func TestOnceBlamed(t *testing.T) {
	long.ForChange(t)
	long.SkipUnderRace(t)
	for _, test := range []struct {
		lock, scenario string
		seed           uint64
		why            string
	}{
		{"redis/redlock", "server-clock", 9, "the holder had two of three keys, and the clock of one server jumped"},
		{"redis/redlock", "server-clock", 32, "the clocks of two servers jumped, one after the other"},
		{"redis/redlock", "impatient", 166, "two tries split the servers, and both are refused a free lock"},
	} {
		t.Run(test.why, func(t *testing.T) {
			suiteHolds(t, test.lock, test.scenario, one(test.seed), runner.Direct, runner.Wire)
		})
	}
}

// suiteHolds runs one scenario of the suite, or all, and fails for each violation.
func suiteHolds(t *testing.T, lock, scenario string, seeds scenarios.Seeds, transports ...runner.Transport) {
	t.Helper()
	entry, err := runner.Catalogue().Lookup(lock)
	if err != nil {
		t.Fatal(err)
	}
	entry.Guarantees.CleansUp = true
	suite := slices.DeleteFunc(
		scenarios.Suite(entry, correctLocks[lock], 500*time.Millisecond),
		func(s *scenarios.Scenario) bool {
			return scenario != "" && s.Name != scenario
		},
	)
	for _, transport := range transports {
		c := &Campaign{
			Scenarios: suite, Implementations: []string{lock}, Seeds: seeds, Transport: transport,
			Workers: testWorkers(2, "serve"),
		}
		for _, row := range runCampaign(t, c) {
			for _, reason := range row.Judgement.Reasons {
				if reason.Conclusion > Inconclusive {
					t.Errorf("%s, %s, %s: %s", lock, transport, row.Scenario.Name, reason.Text)
				}
			}
		}
	}
}

func TestRareZooKeeperSeeds(t *testing.T) {
	for _, test := range []struct {
		scenario string
		seed     uint64
		why      string
	}{
		{"zk-swarm", 10561, "a refused call's create arrives late, and is undone at once"},
		{"zk-swarm", 11012, "a refused call's node goes with its session, a tick after the timeout"},
		{"zk-swarm", 10268, "a handshake is delayed beyond the heal"},
		{"zk-ensemble", 12772, "the leader loses a follower while it proposes"},
	} {
		outcome, err := runner.Finish(t, runner.Setup{
			Scenario: mustLoad(t, test.scenario), Implementation: "zk/fair-repaired", Seed: test.seed,
		})
		if err != nil {
			t.Errorf("%s: %v", test.why, err)
		} else if choice, found := outcome.Find(runner.Wanted{}); found {
			t.Errorf("%s: %s", test.why, choice.Violation.Text)
		}
	}
}
