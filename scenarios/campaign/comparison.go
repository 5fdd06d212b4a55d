package campaign

import (
	"context"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/anomaly"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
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

// observation is what a worker says of one run.
type observation struct {
	Counts    bool           `json:"counts,omitempty"`
	Anomalies []anomaly.Kind `json:"anomalies,omitempty"`
	Failure   string         `json:"failure,omitempty"`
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
	err := c.Workers.run(ctx, c.Locks, func() (task, bool) {
		if begun == len(all)*seeds {
			return task{}, false
		}
		e, place := c.Entrants[begun/seeds], begun
		begun++
		setup := c.Setup(e, c.Seeds.At(place%seeds))
		return task{Place: place, Implementation: e.Implementation, Run: &setup, Observed: true}, true
	}, func(a answer) error {
		seen := a.Observation
		if seen == nil {
			outcome, err := a.Outcome.receive()
			if err != nil {
				return err
			}
			seen = &observation{Failure: outcome.Err.Error()}
		}
		all[a.Place/seeds].add(c.Seeds.At(a.Place%seeds), seen)
		if done++; c.Progress != nil {
			c.Progress(done, len(all)*seeds)
		}
		return nil
	})
	return all, err
}

func (o *Observations) add(seed uint64, seen *observation) {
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

func observe(setup *runner.Setup, outcome *runner.Outcome) *observation {
	h := outcome.Timeline.History
	for _, e := range slices.Backward(h.Events) {
		switch e.F {
		case history.Abort:
			return &observation{Failure: h.Header.AbortKind(&e) + ": " + e.Error}
		case history.Unsupported:
			return &observation{Failure: "not simulated: " + e.Error}
		}
	}
	report := anomaly.Check(h)
	expectation, _ := setup.Scenario.Expects(setup.Implementation)
	faultless := len(setup.Scenario.FaultsFor(expectation))+len(setup.Scenario.Swarm)+len(outcome.Plan) == 0
	injected, hit := firstInjection(outcome)
	seen := &observation{Counts: (hit || faultless) && report.ContendedUntil >= injected}
	for _, a := range report.Anomalies {
		seen.Anomalies = append(seen.Anomalies, a.Kind)
	}
	return seen
}

// firstInjection is the time of a run's first fault. Faults at the start often only set the stage for another, so they
// count only if the plan has no other.
func firstInjection(outcome *runner.Outcome) (at time.Duration, injected bool) {
	for _, e := range outcome.Timeline.Events {
		if e.F == history.FaultApplied && e.Time > 0 { //nolint:forbidigo // the injection counts, whatever its impact
			return e.Time, true
		}
	}
	return 0, len(outcome.Strikes) > 0 && !slices.Contains(outcome.Strikes, 0)
}
