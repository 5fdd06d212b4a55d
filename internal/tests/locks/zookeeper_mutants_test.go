package locks_test

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// zooKeeperKillers names the scenario of the suite that fails each mutant.
var zooKeeperKillers = map[string]string{
	"absent-predecessor-enters": "impatient",
	"create-untracked":          "acquire-faults",
	"deadline-from-answer":      "replica-partition",
	"delete-by-name":            "empty-directory",
	"error-enters":              "cancel-leftovers",
	"event-before-wait-lost":    "acquire-faults",
	"inner-release-frees":       "reentry-faults",
	"no-deadline":               "long-hold-clocks",
	"no-loss-report":            "election",
	"no-loss-signal":            "election",
	"no-recheck":                "cancel-leftovers",
	"own-node-unverified":       "release-faults",
	"read-proof":                "replica-partition",
	"release-not-retried":       "late-release",
	"release-once":              "late-release",
	"requested-timeout":         "short-session",
	"string-order":              "reentry-faults",
	"sync-proof":                "replica-partition",
	"token-reused":              "reentry-faults",
	"tried-node-stays":          "refused",
	"whole-timeout":             "replica-partition",
}

// zooKeeperLibraryKillers names a scenario of the library for each mutant that needs what the suite does not do.
var zooKeeperLibraryKillers = map[string]string{
	"zk/locker!absent-predecessor-enters":    "zk-predecessor-gone",
	"zk/locker!counter-trusted":              "zk-counter-end",
	"zk/locker!foreign-nodes-counted":        "zk-foreign-child",
	"zk/locker!stale-search":                 "zk-stale-search",
	"zk/locker!stall-ignored":                "zk-stalled-client",
	"zk/fair-repaired!counter-trusted":       "zk-counter-end",
	"zk/fair-repaired!delete-by-name":        "zk-name-reused",
	"zk/fair-repaired!foreign-nodes-counted": "zk-foreign-child",
	"zk/fair-repaired!owner-blind":           "zk-threads",
	"zk/fair-repaired!stale-search":          "zk-stale-search",
	"zk/fair-repaired!stall-ignored":         "zk-stalled-client",
	"zk/fair-repaired!string-order":          "zk-counter-wrap",
	"zk/fair-repaired!wait-ignored":          "zk-timed-try",
}

// TestZooKeeperMutants requires for each safeguard a default seed that fails without it, and passes with it.
func TestZooKeeperMutants(t *testing.T) {
	long.ForChange(t)
	for _, lock := range []string{"zk/locker", "zk/fair-repaired"} {
		for _, ablation := range builtIn(t, lock).Ablations {
			name := lock + "!" + ablation.Name
			t.Run(name, func(t *testing.T) {
				if killer, ok := zooKeeperLibraryKillers[name]; ok {
					s, err := scenarios.Load(killer)
					if err != nil {
						t.Fatal(err)
					}
					requireKill(t, runner.Setup{Scenario: s}, 20, builtIn(t, lock), builtIn(t, name))
					return
				}
				intact, mutant := zooKeeperSubject(t, lock, "intact"), zooKeeperSubject(t, name, "mutant")
				suite := scenarios.Suite(mutant, 1, sessionTimeout)
				killer := zooKeeperKillers[ablation.Name]
				i := slices.IndexFunc(suite, func(s *scenarios.Scenario) bool { return s.Name == killer })
				if i < 0 {
					t.Fatal("zooKeeperKillers names no scenario for this mutant")
				}
				setup := runner.Setup{Scenario: suite[i], Locks: (*runner.Locks)(nil).With(intact).With(mutant)}
				requireKill(t, setup, uint64(suite[i].Seeds), intact, mutant)
			})
		}
	}
}

func zooKeeperSubject(t *testing.T, lock, name string) impl.Entry {
	entry, err := zooKeeperLock(t, lock).Entry(name)
	if err != nil {
		t.Fatal(err)
	}
	return entry
}

func requireKill(t *testing.T, setup runner.Setup, seeds uint64, intact, mutant impl.Entry) {
	setup.Strategy = setup.Scenario.Strategy
	for setup.Seed = 1; setup.Seed <= seeds; setup.Seed++ {
		if redisFailures(t, setup, mutant) == nil {
			continue
		}
		if found := redisFailures(t, setup, intact); found != nil {
			t.Errorf("the intact lock fails seed %d too: %v", setup.Seed, found)
		}
		return
	}
	t.Errorf("the mutant survives %s", setup.Scenario.Name)
}
