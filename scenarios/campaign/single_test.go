package campaign

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/trail"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// TestOperationsTravel expects the same results from a worker as from this process. TestTestBinary does that for Run,
// and TestWorkersOfTheSurveyRunTheSeeds for Survey.
func TestOperationsTravel(t *testing.T) {
	binary := &TestBinary{Command: testWorkers(1, "serve").Command}
	defer binary.Close()
	scenario, err := scenarios.Load("small-race")
	if err != nil {
		t.Fatal(err)
	}
	scenario.BlackBox = true
	scenario.Tick = time.Millisecond
	entry, err := runner.Lookup("redis/setnx-px")
	if err != nil {
		t.Fatal(err)
	}
	results := func(locks *runner.Locks) []any {
		setup := runner.Setup{Scenario: scenario, Implementation: entry.Name, Locks: locks, Seed: 1, FixedPlan: true}
		recorded, err := runner.Record(t, setup)
		if err != nil {
			t.Fatal(err)
		}
		route := &trail.Route{Walk: 7, Properties: []string{string(checker.MutualExclusion)}}
		explored, err := runner.Explore(t, runner.Exploration{Setup: setup, Route: route})
		if err != nil {
			t.Fatal(err)
		}
		if len(recorded.Moments) == 0 || len(explored.Trail.Choices) == 0 {
			t.Fatalf("the runs have %d moments and %d choices", len(recorded.Moments), len(explored.Trail.Choices))
		}
		return []any{recorded, explored.Trail, explored.Outcome.Hash, explored.Outcome.Verdicts}
	}
	here := results(nil)
	there := results((*runner.Locks)(nil).WithRemote(entry, remote{binary}))
	difference := cmp.Diff(here, there, cmpopts.EquateEmpty(), cmpopts.IgnoreUnexported(sim.Trace{}))
	if difference != "" {
		t.Errorf("the worker differs:\n%.2000s", difference)
	}
	if len(binary.processes().idle) != 1 {
		t.Error("the worker was not asked")
	}
}
