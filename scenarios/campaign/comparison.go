package campaign

import (
	"context"

	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// Comparison runs locks with the same seeds and counts what happened to each. Unlike a Campaign it expects nothing and
// excuses nothing. The result does not depend on the number of workers.
type Comparison struct {
	Entrants []Entrant
	// Locks has the entrants' implementations; nil = the catalogue of this program.
	Locks   *runner.Locks
	Seeds   scenarios.Seeds
	Workers Workers
	// Progress is told how many runs of all are done; it may be nil.
	Progress func(done, all int)
}

// Observations are the counts of one entrant of a Comparison.
type Observations struct {
	// Runs counts those in which a fault hit a contended lock. Without faults in the scenario, contention is enough.
	Runs int
	// Anomalies has the runs among them that showed an anomaly, by its kind.
	Anomalies map[anomaly.Kind]Occurrence
	// Failed are the runs that did not finish, as after a panic of the lock, and Why is the reason of the first.
	Failed Occurrence
	Why    string
}

// Occurrence counts the runs that showed something. Seed is the lowest of them.
type Occurrence struct {
	Runs int
	Seed uint64
}

func (o Occurrence) with(seed uint64) Occurrence {
	if o.Runs == 0 || seed < o.Seed {
		o.Seed = seed
	}
	o.Runs++
	return o
}

// Setup is the run of an entrant with a seed.
func (c *Comparison) Setup(e Entrant, seed uint64) runner.Setup {
	return runner.Setup{
		Scenario: e.Scenario, Implementation: e.Implementation, Locks: c.Locks, Seed: seed,
		Strategy: strategyOf(seed, []string{e.Scenario.Strategy}), Oversleep: runner.OversleepOf(e.Scenario, seed),
	}
}

// Run returns the observations of each entrant. The end of ctx is an error.
func (c *Comparison) Run(ctx context.Context) ([]Observations, error) {
	all := make([]Observations, len(c.Entrants))
	for i, e := range c.Entrants {
		if err := runner.Check(c.Setup(e, 1)); err != nil {
			return nil, err
		}
		all[i].Anomalies = map[anomaly.Kind]Occurrence{}
	}
	seeds, begun, done := c.Seeds.Len(), 0, 0
	return all, c.Observe(ctx, func() (trial.Trial, bool) {
		if begun == len(all)*seeds {
			return trial.Trial{}, false
		}
		entrant, seed := begun/seeds, c.Seeds.At(begun%seeds)
		begun++
		return trial.Trial{Setup: c.Setup(c.Entrants[entrant], seed), Then: func(seen *trial.Result) {
			all[entrant].add(seed, seen)
			done++
			if c.Progress != nil {
				c.Progress(done, len(all)*seeds)
			}
		}}, true
	})
}

// Observe makes the runs that next offers, in place of those of the entrants. It asks again after each result, so one
// run can lead to others.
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

func (o *Observations) add(seed uint64, seen *trial.Result) {
	switch {
	case seen.Failure != "":
		if o.Failed = o.Failed.with(seed); o.Failed.Seed == seed {
			o.Why = seen.Failure
		}
	case seen.Counts:
		o.Runs++
		for _, kind := range seen.Anomalies {
			o.Anomalies[kind] = o.Anomalies[kind].with(seed)
		}
	}
}
