package search

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
)

// shows reports whether a property is violated, or a mechanism found, in the outcome.
func shows(o *runner.Outcome, what string) bool {
	property, byMechanism := checker.Property(what), ""
	if mechanism.Known(what) {
		property, byMechanism = "", what
	}
	_, shows := o.Find(runner.Wanted{Property: property, Mechanism: byMechanism})
	return shows
}

// TestDecisionsRepeatTheRun runs the library with the strategies that decide, and again with what they decided, written
// down and read back: each run has to be the same, byte for byte.
func TestDecisionsRepeatTheRun(t *testing.T) {
	long.ForRelease(t)
	seeds := uint64(2) // one for each strategy
	decided := 0
	for _, s := range scenarios.Library() {
		for _, e := range s.Implementations {
			for seed := uint64(1); seed <= seeds; seed++ {
				name := []string{strategy.PCT, strategy.Deadline}[seed%2]
				setup := runner.Setup{
					Scenario:       s,
					Implementation: e.Implementation,
					Seed:           seed,
					Strategy:       name,
					Trace:          sim.HashOnly,
				}
				first := mustRun(t, setup)
				setup.Strategy, setup.Decisions = "", []strategy.Decision{}
				for _, d := range first.Decisions {
					back, err := strategy.Parse(d.String())
					if err != nil {
						t.Fatal(err)
					}
					setup.Decisions = append(setup.Decisions, back)
				}
				decided += len(setup.Decisions)
				if again := mustRun(t, setup); again.Hash != first.Hash {
					t.Errorf("%s of %s, seed %d: what %s decided makes another run", e.Implementation, s.Name, seed, name)
				}
			}
		}
	}
	if decided == 0 {
		t.Error("nothing was decided")
	}
}

// TestDecisionsAreLenient cuts the list of decisions anywhere and adds one about something that never occurs.
func TestDecisionsAreLenient(t *testing.T) {
	s, err := scenarios.Load("race-dead-record")
	if err != nil {
		t.Fatal(err)
	}
	setup := runner.Setup{
		Scenario:       s,
		Implementation: "redis/getset",
		Seed:           9,
		Strategy:       strategy.Deadline,
		Trace:          sim.HashOnly,
	}
	decisions := mustRun(t, setup).Decisions
	if len(decisions) < 3 {
		t.Fatalf("there are only %d decisions", len(decisions))
	}
	for n := range decisions {
		never := strategy.Decision{From: "c9", To: "redis", What: "FLUSHALL", Nth: 3}
		setup.Decisions = append(slices.Clone(decisions[:n]), never)
		mustRun(t, setup)
	}
}

// TestSwarmLeavesKindsOut: with the swarm each fault of a scenario is left out of about half of the seeds, and what is
// drawn is what the uniform strategy draws.
func TestSwarmLeavesKindsOut(t *testing.T) {
	s, err := scenarios.Load("late-getset")
	if err != nil {
		t.Fatal(err)
	}
	const seeds = 60
	kept := make([]int, 2)
	for seed := uint64(1); seed <= seeds; seed++ {
		setup := runner.Setup{
			Scenario:       s,
			Implementation: "redis/getset",
			Seed:           seed,
			Strategy:       strategy.Swarm,
			Trace:          sim.HashOnly,
		}
		swarm := mustRun(t, setup)
		setup.Strategy = strategy.Uniform
		uniform := mustRun(t, setup)
		if len(uniform.Plan) != 2 {
			t.Fatalf("seed %d: the uniform plan is %q", seed, uniform.Plan)
		}
		for _, fault := range swarm.Plan {
			i := slices.IndexFunc(uniform.Plan, fault.Equal)
			if i < 0 {
				t.Fatalf("seed %d: the swarm has %q, which is not in %q", seed, fault, uniform.Plan)
			}
			kept[i]++
		}
	}
	for i, n := range kept {
		if n < seeds/4 || n > seeds*3/4 {
			t.Errorf("fault %d is in %d plans of %d, want about half", i+1, n, seeds)
		}
	}
}

// TestDeadlineMeetsDeadlines: steering brings clients to the ends of leases, and in between what another reads and
// writes, more often than chance does. Each mark is counted once a seed.
func TestDeadlineMeetsDeadlines(t *testing.T) {
	s, err := scenarios.Load("race-dead-record")
	if err != nil {
		t.Fatal(err)
	}
	met := map[string][]int{}
	for _, name := range []string{strategy.Uniform, strategy.Deadline} {
		met[name] = make([]int, len(strategy.AllMarks()))
		for seed := uint64(1); seed <= 100; seed++ {
			o := mustRun(
				t,
				runner.Setup{Scenario: s, Implementation: "redis/getset", Seed: seed, Strategy: name, Trace: sim.HashOnly},
			)
			for mark, n := range o.Marks {
				met[name][mark] += min(n, 1)
			}
		}
	}
	for _, mark := range strategy.AllMarks() {
		if met[strategy.Deadline][mark] <= met[strategy.Uniform][mark]+4 {
			t.Errorf("%v: in %d of 100 seeds, by chance in %d", mark, met[strategy.Deadline][mark], met[strategy.Uniform][mark])
		}
	}
}

// TestDeadlineNeedsAFifth holds the deadline strategy to its guarantee: on races with the end of a lease it finds what
// there is to find with at most a fifth of the seeds that the uniform strategy takes.
func TestDeadlineNeedsAFifth(t *testing.T) {
	long.ForRelease(t)
	for _, name := range []string{"race-dead-record", "race-unlock"} {
		s, err := scenarios.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range s.Implementations {
			if len(e.Find) == 0 {
				continue
			}
			took := map[string]int{}
			for _, strategyName := range []string{strategy.Uniform, strategy.Deadline} {
				took[strategyName] = totalSeeds(t, s, e, strategyName)
			}
			if 5*took[strategy.Deadline] > took[strategy.Uniform] {
				t.Errorf("%s of %s: %v seeds in five ranges", e.Implementation, name, took)
			}
		}
	}
}

// totalSeeds is how many seeds it takes in five ranges to find the first must-find of an expectation. A range is given
// up after 400 seeds.
func totalSeeds(t *testing.T, s *scenarios.Scenario, e scenarios.Expectation, name string) int {
	total := 0
	for first := uint64(0); first < 5000; first += 1000 {
		for seed := first + 1; seed <= first+400; seed++ {
			total++
			o := mustRun(
				t,
				runner.Setup{Scenario: s, Implementation: e.Implementation, Seed: seed, Strategy: name, Trace: sim.HashOnly},
			)
			if shows(o, e.Find[0].What) {
				break
			}
		}
	}
	return total
}
