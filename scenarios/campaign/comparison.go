package campaign

import (
	"context"

	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// Comparison makes the runs of the table. Unlike a Campaign it expects nothing and excuses nothing.
type Comparison struct {
	// Locks has the entrants' implementations; nil = the catalogue of this program.
	Locks   *runner.Locks
	Workers Workers
}

// Setup is the run of an entrant with a seed.
func (c *Comparison) Setup(e Entrant, seed uint64) runner.Setup {
	return runner.Setup{
		Scenario: e.Scenario, Implementation: e.Implementation, Locks: c.Locks, Seed: seed,
		Strategy: strategyOf(seed, []string{e.Scenario.Strategy}), Oversleep: runner.OversleepOf(e.Scenario, seed),
	}
}

// Observe makes the runs that next offers. It asks again after each result, so one run can lead to others.
func (c *Comparison) Observe(ctx context.Context, next func() (trial.Trial, bool)) error {
	pending, begun := map[int]func(*trial.Result){}, 0
	return c.Workers.run(ctx, c.Locks, func() (task, bool) {
		t, more := next()
		if !more {
			return task{}, false
		}
		begun++
		pending[begun] = t.Then
		return observedTask(begun, t), true
	}, func(a answer) error {
		seen, err := a.Reply.Observation, a.Reply.err()
		if a.Reply.Refused != "" {
			return err
		}
		if err != nil {
			seen = &trial.Result{Failure: err.Error()}
		}
		pending[a.Place](seen)
		delete(pending, a.Place)
		return nil
	})
}
