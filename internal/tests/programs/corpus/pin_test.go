package corpus

import (
	"errors"
	"flag"
	"os"
	"strconv"
	"strings"
	"testing"

	injected "github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
	"github.com/picklock-dev/picklock/sim"
)

var (
	pinFlag    = flag.Bool("pin", false, "write the missing cases under testdata")
	fromFlag   = flag.String("pin-from", "", "the run for -pin, as SCENARIO:SEED of the suite; by default it searches")
	eventsFlag = flag.Uint64("pin-events", 300_000, "the simulated events that -pin may spend on shrinking a case")
)

// pin writes the case of a row that has none: a find of the default suite, shrunk if that keeps the row's result.
func (r row) pin(t *testing.T, l *testedLock, w *worker) {
	t.Helper()
	if _, err := os.Stat(r.file()); r.scenario != "" || err == nil {
		return
	}
	found := r.origin(t, l)
	res, err := play(l, found, sim.Full)
	if err != nil {
		t.Fatal(err)
	}
	r.defect = res.defect // a new row may not state it yet
	res = r.withoutDecisions(l, res)
	pinned := res.fixed()
	if res.violated {
		shrunk, err := res.shrink(0, *eventsFlag)
		if err == nil {
			writeFile(t, r.file(), script(shrunk.Setup, found.Scenario.Name))
			err = r.checkPinned(t, l, w)
		}
		if err == nil {
			pinned = shrunk.Setup
		} else {
			t.Logf("the case is not shrunk: %v", err)
		}
	}
	writeFile(t, r.file(), script(pinned, found.Scenario.Name))
	if n := len(pinned.Decisions); n > maxDecisions {
		t.Errorf("%s has %d decisions: delete it, and raise -pin-events or write the case by hand", r.file(), n)
	}
}

// origin is the run of the default suite to pin.
func (r row) origin(t *testing.T, l *testedLock) runner.Setup {
	t.Helper()
	if *fromFlag == "" {
		return r.find(t, l)
	}
	name, number, _ := strings.Cut(*fromFlag, ":")
	seed, err := strconv.ParseUint(number, 10, 64)
	description := l.description()
	for _, s := range description.Suite() {
		if s.Name == name && err == nil {
			return runner.Setup{Scenario: s, Seed: seed, Strategy: s.Strategy}
		}
	}
	t.Fatalf("-pin-from %s: want a scenario of the lock's suite and a seed, such as crossed:17", *fromFlag)
	return runner.Setup{}
}

const (
	maxDecisions = 20 // that a reader can follow
	otherSeeds   = 8
)

// withoutDecisions looks for the same result with the same faults and the latencies that a seed draws. A strategy
// makes hundreds of decisions, and shrinking is slow to remove them.
func (r row) withoutDecisions(l *testedLock, res *result) *result {
	if len(res.Decisions) == 0 {
		return res
	}
	setup := res.fixed()
	setup.Strategy, setup.Decisions = "", nil
	for range otherSeeds {
		if other, err := play(l, setup, sim.Full); err == nil {
			if r.blames = other.blames; len(r.differences(other)) == 0 {
				return other
			}
		}
		setup.Seed++
	}
	return res
}

// checkPinned reports why the row's file does not pin it. Which line is blamed is left to the row's author.
func (r row) checkPinned(t *testing.T, l *testedLock, w *worker) error {
	setup, err := r.setup(l)
	if err != nil {
		return err
	}
	res, err := play(l, setup, sim.Full)
	if err != nil {
		return err
	}
	r.blames = res.blames
	if wrong := r.differences(res); len(wrong) > 0 {
		return errors.New(strings.Join(wrong, "; "))
	}
	return r.checkTwin(t, w, setup)
}

// shrink searches for a smaller run with the same defect, within so many runs and simulated events.
func (res *result) shrink(runs int, events uint64) (*search.Shrunk, error) {
	shrink := artifact.Finding{Setup: res.setup, Outcome: res.Outcome, Choice: res.choice}.Shrink()
	shrink.Runs, shrink.Events = runs, events
	return shrink.Run(new(testing.T))
}

// fixed is the run with the faults and decisions that its seed has drawn.
func (res *result) fixed() runner.Setup {
	setup := res.setup
	if res.crash != nil { // its worker could not report them
		return setup
	}
	s := *setup.Concrete()
	s.Faults, s.Swarm, s.Targets, s.Strategy = nil, nil, nil, ""
	for _, fault := range res.Plan {
		s.Faults = append(s.Faults, injected.Fixed(fault))
	}
	setup.Scenario, setup.Decisions = &s, res.Decisions
	return setup
}

// script renders a case. It keeps the name of the suite's scenario, which TestSuiteFinds tries first.
func script(setup runner.Setup, origin string) string {
	s := *setup.Scenario
	s.Name, s.About, s.Implementations = origin, "", nil
	s.AsFile()
	setup.Scenario, setup.Transport = &s, runner.Direct
	return strings.TrimLeft((&search.Script{Setup: setup}).String(), "\n")
}
