package story

import (
	"flag"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
)

var shrinkAll = flag.Bool("shrink.all", false, "shrink everything that the library must find, and print the table")

// shrinkEvery is the share of the library's finds that is shrunk: one in so many, so that the sample is spread over all
// kinds of locks and faults.
func shrinkEvery() int {
	switch {
	case *shrinkAll:
		return 1
	case long.IsRelease():
		return 12
	default:
		return 48
	}
}

// shrinkRuns is within how many runs shrinking has to come to its end.
const shrinkRuns = 1000

// TestShrunkRunsAreSmall shrinks what must be found and measures what a reader has to follow: at the median at most 3
// faults, 10 operations of clients and 12 steps of the story, those included that the story leaves out. How long it
// may take is counted in runs. With -shrink.all it takes the whole library.
func TestShrunkRunsAreSmall(t *testing.T) {
	long.ForChange(t)
	var faults, operations, steps []int
	var times []time.Duration
	number := 0
	for _, s := range scenarios.Library() {
		for _, e := range s.Implementations {
			for _, find := range e.Find {
				if number++; number%shrinkEvery() != 0 {
					continue
				}
				shrunk, took := shrink(t, s, e.Implementation, find)
				if shrunk == nil {
					continue
				}
				c := shrunk.Choice
				story := Explain(shrunk.Outcome.Timeline, c.Property, c.Violation, c.Finding, shrunk.Outcome.Evidence)
				t.Log(story)
				t.Logf("%-20s %-42s %-16s %4d runs %5.2fs, %2d steps and %d left out, %v, was %v", s.Name, e.Implementation,
					find.What, shrunk.Runs, took.Seconds(), len(story.Steps), story.Omitted, shrunk.After, shrunk.Before)
				if !*shrinkAll && (!shrunk.Complete || shrunk.Runs > shrinkRuns) {
					t.Errorf("%s, %s: %s: the shrinking took %d runs, want at most %d", s.Name, e.Implementation, find.What,
						shrunk.Runs, shrinkRuns)
				}
				faults, operations = append(faults, shrunk.After.Faults), append(operations, shrunk.After.Operations)
				steps, times = append(steps, len(story.Steps)+story.Omitted), append(times, took)
			}
		}
	}
	for _, n := range [][]int{faults, operations, steps} {
		slices.Sort(n)
	}
	slices.Sort(times)
	if len(faults) == 0 {
		t.Fatal("nothing was shrunk")
	}
	middle, last := len(faults)/2, len(faults)-1
	t.Logf("%d runs: faults %d at the median, %d at most; operations %d, %d; steps %d, %d; time %v, %v", len(faults),
		faults[middle], faults[last], operations[middle], operations[last], steps[middle], steps[last], times[middle],
		times[last])
	const enough = 10 // for a median to say something of the library
	if len(faults) >= enough && (faults[middle] > 3 || operations[middle] > 10 || steps[middle] > 12) {
		t.Errorf("medians of %d faults, %d operations and %d steps, want at most 3, 10 and 12", faults[middle],
			operations[middle], steps[middle])
	}
}

// shrink finds the first seed that shows a must-find, and shrinks it, which takes so long; nil when there is none.
func shrink(
	t *testing.T, s *scenarios.Scenario, implementation string, find scenarios.MustFind,
) (*search.Shrunk, time.Duration) {
	t.Helper()
	property, mechanism := checker.Property(""), find.What
	if checker.About(checker.Property(find.What)) != "" {
		property, mechanism = checker.Property(find.What), ""
	}
	for seed := uint64(1); seed <= uint64(find.Within); seed++ {
		setup := runner.Setup{Scenario: s, Implementation: implementation, Seed: seed, Strategy: s.Strategy}
		outcome, err := runner.Run(new(testing.T), setup)
		if err != nil || outcome.Err != nil {
			t.Fatal(err, outcome)
		}
		choice, shows := outcome.Find(runner.Wanted{Property: property, Mechanism: mechanism})
		if !shows {
			continue
		}
		setup.Plan, setup.FixedPlan, setup.Decisions = outcome.Plan, true, outcome.Decisions
		shrink := search.Shrink{Setup: setup, Wanted: choice.Wanted()}
		start := time.Now()
		shrunk, err := shrink.Run(new(testing.T))
		if err != nil {
			t.Errorf("%s, %s: %s: %v", s.Name, implementation, find.What, err)
			return nil, 0
		}
		return shrunk, time.Since(start)
	}
	t.Errorf("%s, %s: %s is not found in %d seeds", s.Name, implementation, find.What, find.Within)
	return nil, 0
}
