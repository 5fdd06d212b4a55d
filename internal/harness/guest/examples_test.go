package guest

import (
	"encoding/json"
	"flag"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

var runs = flag.Int("runs", 4, "runs of each lock in TestExamples")

// needLibraries returns a copy of examples/guests whose libraries are installed.
func needLibraries(t *testing.T) string {
	directory := os.Getenv("PICKLOCK_GUEST_EXAMPLES")
	if directory == "" {
		t.Skip("the examples need their libraries: run .ci/guests")
	}
	return directory
}

func example(t *testing.T, file string) Launch {
	return prepare(t, File{Path: filepath.Join(needLibraries(t), file)})
}

// named finds a lock by the name that it has in every language.
func (g *Guest) named(name string) Lock {
	return g.Locks[slices.IndexFunc(g.Locks, func(l Lock) bool {
		own := path.Base(l.Entry.Name)
		return strings.EqualFold(own, name) || own == "lock"+name
	})]
}

func (l Lock) scenario(name string) *scenarios.Scenario {
	suite := l.Description.Suite()
	return suite[slices.IndexFunc(suite, func(s *scenarios.Scenario) bool { return s.Name == name })]
}

// play returns the hash of a run, and the property that it violates, if any.
func play(t *testing.T, lock Lock, scenario *scenarios.Scenario, seed uint64) (hash uint64, violated string) {
	t.Helper()
	return player(t, lock)(scenario, seed)
}

// player is play for many runs, which share what is learned of the lock.
func player(t *testing.T, lock Lock) func(*scenarios.Scenario, uint64) (uint64, string) {
	locks := (*runner.Locks)(nil).With(lock.Entry)
	return func(s *scenarios.Scenario, seed uint64) (uint64, string) {
		return playIn(t, setupOf(locks, lock, s, seed))
	}
}

// suitePlayer is a player whose waiters oversleep, as in the default suite.
func suitePlayer(t *testing.T, lock Lock) func(*scenarios.Scenario, uint64) (uint64, string) {
	locks := (*runner.Locks)(nil).With(lock.Entry)
	return func(s *scenarios.Scenario, seed uint64) (uint64, string) {
		setup := setupOf(locks, lock, s, seed)
		setup.Oversleep = runner.OversleepOf(s, seed)
		return playIn(t, setup)
	}
}

// playAsInAGate is play with the strategy and the oversleeping of the default suite.
func playAsInAGate(t *testing.T, lock Lock, s *scenarios.Scenario, seed uint64) (uint64, string) {
	t.Helper()
	setup := setupOf((*runner.Locks)(nil).With(lock.Entry), lock, s, seed)
	setup.Strategy, setup.Oversleep = s.Strategy, runner.OversleepOf(s, seed)
	setup.Oversleep.Brief = true
	return playIn(t, setup)
}

func setupOf(locks *runner.Locks, lock Lock, scenario *scenarios.Scenario, seed uint64) runner.Setup {
	strategy := []string{"deadline", "uniform", "swarm", "pct"}[seed%4]
	return runner.Setup{Scenario: scenario, Implementation: lock.Entry.Name, Locks: locks, Seed: seed, Strategy: strategy}
}

// defectOf names the defect of a run that play has found failing.
func defectOf(t *testing.T, lock Lock, scenario *scenarios.Scenario, seed uint64) string {
	t.Helper()
	setup := setupOf((*runner.Locks)(nil).With(lock.Entry), lock, scenario, seed)
	setup.Trace = sim.Full
	outcome, err := runner.Finish(t, setup)
	if err != nil {
		t.Fatal(err)
	}
	choice, _ := outcome.Defect(nil)
	return choice.Defect.Name
}

func playIn(t *testing.T, setup runner.Setup) (uint64, string) {
	t.Helper()
	outcome, err := runner.Finish(t, setup)
	if err != nil {
		t.Fatalf("%s, %s, seed %d: %v", setup.Implementation, setup.Scenario.Name, setup.Seed, err)
	} else if why := outcome.Timeline.Unsupported(); why != "" {
		t.Fatal(why)
	}
	found, _ := outcome.Find(runner.Wanted{})
	return outcome.Hash, string(found.Property)
}

func TestPairs(t *testing.T) {
	for _, file := range []string{"python/pairs.py", "node/pairs.js", "java/Pairs.java"} {
		t.Run(file, func(t *testing.T) {
			s := start(t, example(t, file))
			for _, pair := range []struct{ broken, correct, scenario string }{
				{"BrokenCheckThenDelete", "Lock", "release-faults"},
				{"BrokenSeparateExpiry", "Lock", "acquire-faults"},
				{"BrokenConstantToken", "Lock", "late-release"},
				{"BrokenDeadlineFromReply", "Deadline", "late-acquire"},
				{"BrokenWatchdogWithoutAlarm", "Watchdog", "election"},
			} {
				broken, correct := s.named(pair.broken), s.named(pair.correct)
				scenario := broken.scenario(pair.scenario)
				seed, violated := uint64(0), ""
				for violated == "" && seed < uint64(scenario.Seeds) {
					seed++
					_, violated = playAsInAGate(t, broken, scenario, seed)
				}
				_, alarm := playAsInAGate(t, correct, scenario, seed)
				t.Logf("%s seed %d: %s violates %q, %s violates %q", scenario.Name, seed, pair.broken, violated,
					pair.correct, alarm)
				if violated == "" || violated == "lock-code" || alarm != "" {
					t.Fail()
				}
			}
		})
	}
}

const repeatedPerFile = 500

func isBroken(lock Lock) bool { return strings.Contains(lock.Entry.Name, "Broken") }

// TestExamples plays runs from all over the suite, and plays them again in reverse order in another guest.
func TestExamples(t *testing.T) {
	correct := []string{
		"python/pairs.py", "python/redis_py.py", "node/pairs.js", "node/node-redis.mjs", "java/Pairs.java",
		"java/SessionLock.java", "python/jobs/correct.py", "node/jobs/correct.mjs",
	}
	flawed := []string{
		"python/kazoo_recipes.py", "node/redlock4.js", "node/redlock5.mjs", "node/redis-semaphore.js", "java/Curator.java",
	}
	for _, file := range slices.Concat(correct, flawed) {
		t.Run(file, func(t *testing.T) {
			first := start(t, example(t, file))
			second := start(t, first.launch)
			locks := len(slices.DeleteFunc(slices.Clone(first.Locks), isBroken))
			for i, lock := range first.Locks {
				if !isBroken(lock) {
					t.Run(path.Base(lock.Entry.Name), func(t *testing.T) {
						playTwice(t, lock, second.Locks[i], slices.Contains(correct, file), (repeatedPerFile+locks-1)/locks)
					})
				}
			}
		})
	}
}

func playTwice(t *testing.T, lock, again Lock, correct bool, repeated int) {
	// Each scenario has the share of the runs that it has in the default suite.
	var weighted []*scenarios.Scenario
	for _, s := range lock.Description.Suite() {
		if s.Name == "threads" { // it has no faults, so the flawed libraries pass too
			if _, violated := play(t, lock, s, 1); violated != "" {
				t.Errorf("%s violates %s", s.Name, violated)
			}
		}
		if s.Warning == "" && s.Cases != scenarios.Enumerated { // its survey would cost more than all these runs
			weighted = append(weighted, slices.Repeat([]*scenarios.Scenario{s}, s.Seeds)...)
		}
	}
	n := *runs
	if !correct {
		n = min(n, repeated) // only their determinism is checked
	}
	scenarioOf := func(run int) *scenarios.Scenario { return weighted[run*len(weighted)/n] }
	first, second := suitePlayer(t, lock), suitePlayer(t, again)
	hashes := make([]uint64, n)
	for i := range hashes {
		var violated string
		if hashes[i], violated = first(scenarioOf(i), uint64(i+1)); violated != "" {
			t.Logf("%s seed %d violates %s", scenarioOf(i).Name, i+1, violated)
			if correct {
				t.Fail()
			}
		}
	}
	for i := n - 1; i >= 0; i -= max(n/repeated, 1) {
		if hash, _ := second(scenarioOf(i), uint64(i+1)); hash != hashes[i] {
			t.Errorf("%s seed %d is nondeterministic", scenarioOf(i).Name, i+1)
		}
	}
}

// Curator reads the ensemble's members in the background after it reconnects. That request has no line in the lock.
func TestCuratorEvidence(t *testing.T) {
	lock := start(t, example(t, "java/Curator.java")).named("Mutex")
	runner.Register(lock.Entry)
	outcome, err := runner.Run(t, runner.Setup{
		Scenario: lock.scenario("session-expiry"), Implementation: lock.Entry.Name, Seed: 1, Trace: sim.Full,
	})
	if err != nil {
		t.Fatal(err)
	}
	evidence, err := json.Marshal(outcome.Evidence)
	if text := string(evidence); err != nil || !strings.Contains(text, "LockInternals.java") ||
		strings.Contains(text, "/zookeeper/config") {
		t.Errorf("want the lock's requests only, got (%v) %.2000s", err, text)
	}
}
