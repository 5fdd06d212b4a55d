// Package repeats tests that one seed gives one run, for every built-in lock and every source of scenarios.
package repeats

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

var (
	first = flag.Uint64("first", 0, "the number of the first run to draw")
	runs  = flag.Uint64("runs", 0, "how many runs to draw, instead of as many as the tier has")
	times = flag.Int("times", 2, "how often to make each drawn run")
)

// TestDrawnRunsRepeat finds more with several processors or with -race, which both shuffle goroutines.
func TestDrawnRunsRepeat(t *testing.T) {
	long.ForChange(t)
	var subjects []*subject
	for _, lock := range runner.Catalogue().List() {
		subjects = append(subjects, newSubject(t, lock))
	}
	count := uint64(400)
	if long.IsRelease() {
		count = 1600
	}
	for number := *first; number < *first+cmp.Or(*runs, count); number++ {
		random := rand.New(rand.NewPCG(number, 0))
		lock, source := pick(random, subjects...), pick(random, sources...)
		setup := runner.Setup{Implementation: lock.Name, Seed: 1 + random.Uint64N(100_000)}
		source.draw(lock, random, &setup)
		expectRepeats(t, fmt.Sprintf("-first %d, from the %s", number, source.name), source.run, setup, *times)
	}
}

// In each of these runs, two goroutines of one machine go on in the same instant.
func TestThreadsThatWakeTogether(t *testing.T) {
	long.ForChange(t)
	for _, run := range []struct {
		lock, scenario string
		seed           uint64
	}{
		{"zk/fair", "crossed", 38},
		{"zk/fair-repaired", "crossed", 63},
		{"zk/fair-repaired", "generated", 9},
		{"zk/locker", "generated", 20},
		{"redis/getset-repaired", "crossed", 43},
		{"redis/locker", "crossed", 71},
	} {
		lock, err := runner.Lookup(run.lock)
		if err != nil {
			t.Fatal(err)
		}
		scenario := newSubject(t, lock).blackBox(run.scenario)
		setup := runner.Setup{Implementation: run.lock, Scenario: scenario, Seed: run.seed}
		expectRepeats(t, "the suite", checked, setup, 20)
	}
}

// operation makes a run and returns what must repeat.
type operation func(*testing.T, runner.Setup) (*runner.Recorded, error)

func checked(t *testing.T, setup runner.Setup) (*runner.Recorded, error) {
	outcome, err := runner.Finish(t, setup)
	if err != nil {
		return nil, err
	}
	return &runner.Recorded{History: outcome.Timeline.History, Hash: outcome.Hash, Trace: outcome.Trace}, nil
}

func expectRepeats(t *testing.T, origin string, perform operation, setup runner.Setup, times int) {
	t.Helper()
	name := fmt.Sprintf("%s: seed %d of %s in %s", origin, setup.Seed, setup.Implementation, setup.Scenario.Name)
	run := func() *runner.Recorded {
		outcome, err := perform(t, setup)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			return &runner.Recorded{}
		}
		return outcome
	}
	outcome, repeats := run(), true
	for range times - 1 {
		repeats = repeats && run().Hash == outcome.Hash
	}
	if repeats {
		return
	}
	if setup.Implementation == "zk/go-zookeeper" && outcome.History.Header.Checks.SharedSessions {
		t.Logf("%s does not repeat: its threads race within the library, see docs/internals/engine.md", name)
		return
	}
	setup.Trace = sim.Full
	traced, difference := run(), ""
	for try := 0; try < 20 && difference == ""; try++ {
		difference = sim.FirstDifference(&traced.Trace, &run().Trace)
	}
	t.Errorf("%s does not repeat\n%s", name, difference)
}
