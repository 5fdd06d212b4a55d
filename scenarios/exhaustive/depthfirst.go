package exhaustive

import (
	"context"
	"fmt"

	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

const (
	// defaultBound is the number of deviations for a scenario that cannot be searched completely.
	defaultBound = 3
	// sampleWalks is the number of random walks whose states measure the progress of a search.
	sampleWalks = 50
)

// depthFirst searches a built-in lock. It runs in this process, so a run can be abandoned at a known state.
func (x *Search) depthFirst(ctx context.Context, setup runner.Setup, r *Result, obstacle string) error {
	e := strategy.NewExplorer()
	e.Properties = x.properties()
	if x.Bound != nil {
		e.Bound = *x.Bound
	} else if obstacle != "" {
		e.Bound = defaultBound
	}
	try := func(r *Result) error {
		setup.Plan = plan(setup.Scenario, e)
		_, err := x.explore(runner.Exploration{Setup: setup, Explorer: e}, r)
		return err
	}
	for seed := uint64(1); seed <= sampleWalks && x.Progress != nil && e.Bound < 0; seed++ {
		e.Walk(seed)
		if err := try(&Result{}); err != nil {
			return fmt.Errorf("a random walk before the exhaustive search: %w", err)
		}
	}
	for (r.Found == nil || x.All) && e.Next() {
		if ctx.Err() != nil || r.States > maxStates {
			r.Doubt = stopped
			return nil
		}
		if err := try(r); err != nil {
			return fmt.Errorf("run %d of the exhaustive search: %w", e.Runs, err)
		}
		r.Runs, r.States = e.Runs, e.States()
		r.covered, r.sampled = e.Coverage()
		x.report(Progress{}, r)
	}
	if r.Found != nil {
		return nil
	}
	r.conclude(ending{obstacle: obstacle, bound: e.Bound, cut: e.Cut, narrowed: e.Narrowed, unfinished: e.Unfinished},
		setup.Scenario)
	return x.crossCheck(ctx, r, func(seed uint64) (bool, error) {
		e.Walk(seed)
		err := try(r)
		r.Walked = e.Met
		return e.Unknown == 0, err
	})
}
