package campaign

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// TestTestBinary runs with a lock of this program, and with the same lock as one of a test binary. What
// comes out is equal.
func TestTestBinary(t *testing.T) {
	const name = "redis/getset"
	binary := &TestBinary{Command: testWorkers(1, "serve").Command}
	defer binary.Close()
	scenario, err := scenarios.Load("dead-record")
	if err != nil {
		t.Fatal(err)
	}
	setup := runner.Setup{Scenario: scenario, Implementation: name, Seed: 3, Trace: sim.Full}
	same := func(what string, run func() any) {
		t.Helper()
		here := run()
		entry, err := runner.Lookup(name)
		if err != nil {
			t.Fatal(err)
		}
		setup.Locks = setup.Locks.WithRemote(entry, remote{binary})
		defer func() { setup.Locks = nil }()
		options := []cmp.Option{
			cmpopts.EquateEmpty(),
			cmpopts.IgnoreUnexported(sim.Trace{}, checker.Options{}), cmp.AllowUnexported(runner.Outcome{}),
			cmp.Transformer("timeline", func(tl *timeline.Timeline) history.History { return *tl.History }),
		}
		if difference := cmp.Diff(here, run(), options...); difference != "" {
			t.Errorf("%s: the test binary differs:\n%.2000s", what, difference)
		}
	}
	var found *runner.Outcome
	for _, setup.Strategy = range []string{"pct", ""} {
		same("a run with strategy "+setup.Strategy, func() any {
			if found, err = runner.Run(t, setup); err != nil || found.Err != nil {
				t.Fatal(err, found)
			}
			if (found.Decisions != nil) != (setup.Strategy != "") {
				t.Errorf("with strategy %q the decisions are %v", setup.Strategy, found.Decisions)
			}
			return found
		})
	}
	if len(binary.pool.idle) != 1 {
		t.Error("the test binary was not asked")
	}
}
