package locks_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// redisKillers names, for each mutant of the Locker, the scenarios that are to fail it: those of the suite, or
// files in testdata.
var redisKillers = map[string]string{
	"no-loss-signal":          "election",
	"inner-release-frees":     "nested",
	"release-not-retried":     "redis-failed-release.yaml",
	"release-without-compare": "late-release",
	"renewal-without-compare": "early-expiry",
	"renewal-not-retried":     "fragile-renewal",
	"no-validity-check":       "slow-renewal",
	"no-drift-allowance":      "long-hold-clocks",
	"grant-not-replicated":    "server-failover replica-partition",
	"renewal-not-replicated":  "replica-partition",
	"token-without-clock":     "server-failover",
	"token-without-counter":   "server-clock",
	"queue-ignored":           "contention",
	"place-never-expires":     "waiter-leaves",
	"no-fallback-timer":       "crash",
	"own-grant-refused":       "self-blocking",
	"no-cleanup":              "cancel-leftovers",
	"no-tombstone":            "cancel-leftovers",
	"stale-handoff":           "redis-stale-handoff.yaml",
	"handoff-counts-lease":    "redis-unconfirmed-handoff.yaml",
}

// redisMeasured are the mutants that break no guarantee. TestRedisGrantCounts shows what they cost.
var redisMeasured = []string{"no-cutoff", "handoff-lasts-lease"}

func redisScenario(t *testing.T, lock impl.Entry, name string) *scenarios.Scenario {
	if !strings.HasSuffix(name, ".yaml") {
		suite := scenarios.Suite(lock, 1, redisLease)
		return suite[slices.IndexFunc(suite, func(s *scenarios.Scenario) bool { return s.Name == name })]
	}
	s, err := scenarios.Load("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestRedisGrantCounts requires a number of grants from the Locker, which the mutant must miss.
func TestRedisGrantCounts(t *testing.T) {
	long.ForChange(t)
	for _, test := range []struct {
		scenario, mutant string
		least            int
	}{
		{"redis-overload.yaml", "no-cutoff", 200}, // 0.8 of one grant in each round trip
		{"redis-dead-waiter.yaml", "handoff-lasts-lease", 2},
		{"redis-late-acquire.yaml", "no-tombstone", 131},
	} {
		for lock, enough := range map[string]bool{"redis/locker": true, "redis/locker!" + test.mutant: false} {
			s := redisScenario(t, impl.Entry{}, test.scenario)
			outcome, err := runner.Finish(t, runner.Setup{Scenario: s, Implementation: lock, Seed: 1})
			if err != nil {
				t.Fatal(err)
			}
			run, err := measure.Of(outcome.Timeline)
			if err != nil {
				t.Fatal(err)
			}
			if t.Logf("%s, %s: %d grants", s.Name, lock, len(run.Holds)); len(run.Holds) >= test.least != enough {
				t.Errorf("the limit is %d", test.least)
			}
		}
	}
}

// TestRedisMutants requires for each safeguard a default seed that fails without it, and passes with it.
func TestRedisMutants(t *testing.T) {
	long.ForChange(t)
	locker, err := runner.Lookup("redis/locker")
	if err != nil {
		t.Fatal(err)
	}
	for _, ablation := range locker.Ablations {
		onlyWithGrace := graceKillers[ablation.Name] != "" && redisKillers[ablation.Name] == ""
		if slices.Contains(redisMeasured, ablation.Name) || onlyWithGrace {
			continue
		}
		t.Run(ablation.Name, func(t *testing.T) {
			replicated := strings.HasSuffix(ablation.Name, "-replicated")
			intact, mutant := redisSubject(t, locker, replicated), redisSubject(t, locker, replicated, ablation.Name)
			locks := (*runner.Locks)(nil).With(intact).With(mutant)
			for name := range strings.FieldsSeq(redisKillers[ablation.Name]) {
				s := redisScenario(t, mutant, name)
				for seed := range uint64(s.Seeds) {
					setup := runner.Setup{Scenario: s, Locks: locks, Seed: seed + 1, Strategy: s.Strategy}
					if found := redisFailures(t, setup, mutant); found != nil {
						t.Logf("%s, seed %d: %v", s.Name, setup.Seed, found)
						if found := redisFailures(t, setup, intact); found != nil {
							t.Errorf("the intact lock fails too: %v", found)
						}
						return
					}
				}
			}
			t.Error("the mutant survives")
		})
	}
}

// redisSubject presents the catalogue's Locker as a user-supplied lock, to which all of the suite applies.
func redisSubject(t *testing.T, locker impl.Entry, replicated bool, ablations ...string) impl.Entry {
	l := withLockerGuarantees(picklock.Lock{Replicated: replicated})
	l.New = func(m *picklock.Machine) (picklock.Mutex, error) {
		settings := impl.Settings{Name: m.Key(), Lease: m.Lease(), Ablations: ablations}
		if replicated {
			settings.Knobs = map[string]string{"replicas": "1", "recovery-wait": "off"} // the wait would hide the overlap
		}
		lock, err := locker.New(m.Environment(), settings)
		if err != nil {
			return picklock.Mutex{}, err
		}
		return picklock.Of(lock), nil
	}
	entry, err := l.Entry("locker-" + strings.Join(ablations, "-"))
	if err != nil {
		t.Fatal(err)
	}
	return entry
}

// redisFailures lists the violated properties and the strict warnings of one run.
func redisFailures(t *testing.T, setup runner.Setup, lock impl.Entry) (found []string) {
	setup.Implementation = lock.Name
	outcome, err := runner.Finish(t, setup)
	if err != nil {
		t.Fatal(err)
	}
	for _, verdict := range outcome.Verdicts {
		if verdict.Result == checker.Violated {
			found = append(found, string(verdict.Property))
		}
	}
	strict, _ := scenarios.ParseWarnings(lock.Strict) // Lock.Entry has checked it
	for _, warning := range strict {
		if outcome.Warnings[warning] != "" || warning == setup.Scenario.Warning && outcome.Warned != "" {
			found = append(found, string(warning))
		}
	}
	return found
}
