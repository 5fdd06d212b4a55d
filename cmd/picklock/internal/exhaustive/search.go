// Package exhaustive explores every schedule and fault placement of a small scenario. docs/guides/search.md describes
// what that covers.
package exhaustive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

const (
	// defaultBound is the number of deviations for a scenario that cannot be searched completely.
	defaultBound = 3
	// crossChecks is the number of random walks, and of ordinary seeds, that test a search without a violation.
	crossChecks = 500
	// sampleWalks is the number of random walks whose states measure the progress of a search.
	sampleWalks = 50
	// maxStates limits memory use.
	maxStates = 10_000_000
)

// Search is an exhaustive search.
type Search struct {
	Scenario       *scenarios.Scenario
	Implementation string
	Transport      runner.Transport
	Wanted         runner.Wanted
	Bound          *int           // on deviations; nil = none where a complete search is possible
	All            bool           // continue after a violation
	Progress       func(Progress) // may be nil
}

// Progress is the state of a running search.
type Progress struct {
	Runs, States int
	// Of Sampled states from random walks, Covered have been explored. Both are 0 for a search that will not reach all.
	Covered, Sampled int
	// Checked counts the finished cross-checks, of Checks; they follow the search.
	Checked, Checks int
}

// Result is the result of a search.
type Result struct {
	Schedules, Properties    string // what was explored and checked
	Runs, States, Violations int
	Walked                   int // distinct states that random walks reached
	// Found replays the first violation, which Wanted describes. Missed says that only a cross-check found it.
	Found  *runner.Setup
	Wanted runner.Wanted
	Missed bool
	// Bounded says why only a part of the schedules was to be explored, and Doubt why the result is unknown.
	Bounded, Doubt string

	exercised bool
}

// Complete reports whether no schedule of the model has a violation.
func (r *Result) Complete() bool { return r.Found == nil && r.Bounded == "" && r.Doubt == "" }

// Run searches until it is done or ctx ends.
func (x *Search) Run(ctx context.Context) (*Result, error) {
	obstacle, e := x.obstacle(), strategy.NewExplorer()
	if e.Properties = safety; x.Wanted.Property != "" {
		e.Properties = []checker.Property{x.Wanted.Property}
	}
	if x.Bound != nil {
		e.Bound = *x.Bound
	} else if obstacle != "" {
		e.Bound = defaultBound
	}
	model, schedules := x.model(obstacle == "")
	r := &Result{Schedules: schedules, Properties: names(e.Properties)}
	// The seed decides only the lock's own random numbers.
	setup := runner.Setup{
		Scenario: model, Implementation: x.Implementation, Transport: x.Transport, Seed: 1, Explorer: e, FixedPlan: true,
	}
	if err := x.sample(setup); err != nil {
		return nil, err
	}
	for (r.Found == nil || x.All) && e.Next() {
		if ctx.Err() != nil || r.States > maxStates {
			r.Doubt = "the search was stopped by its budget, an interrupt or its limit of states"
			return r, nil
		}
		if err := x.try(setup, r); err != nil {
			return nil, fmt.Errorf("run %d of the exhaustive search: %w", e.Runs, err)
		}
		r.Runs, r.States = e.Runs, e.States()
		x.report(e, 0)
	}
	switch bound := "at most " + quantity.Plural(e.Bound, "deviation"); {
	case r.Found != nil:
		return r, nil
	case !r.exercised:
		r.Doubt = "no run exercised " + r.Properties
	case obstacle != "":
		r.Bounded = bound + "; a complete search needs " + obstacle
	case e.Cut:
		r.Bounded = bound
	case e.Unfinished:
		r.Doubt = fmt.Sprintf("a client had not finished its workload at the scenario's until, %v", model.Until)
	case e.Narrowed:
		r.Doubt = "the scenario has ranges of durations, of which only the lower end was tried"
	}
	return r, x.crossCheck(ctx, setup, r)
}

// sample makes the walks by which the progress of an unbounded search is measured.
func (x *Search) sample(walk runner.Setup) error {
	for seed := uint64(1); seed <= sampleWalks && x.Progress != nil && walk.Explorer.Bound < 0; seed++ {
		walk.Explorer.Walk(seed)
		if err := x.try(walk, &Result{}); err != nil {
			return fmt.Errorf("a random walk before the exhaustive search: %w", err)
		}
	}
	return nil
}

func (x *Search) report(e *strategy.Explorer, checked int) {
	if x.Progress != nil {
		p := Progress{Runs: e.Runs, States: e.States(), Checked: checked, Checks: crossChecks}
		p.Covered, p.Sampled = e.Coverage()
		x.Progress(p)
	}
}

// try makes one run and records its violation.
func (x *Search) try(setup runner.Setup, r *Result) error {
	if setup.Explorer != nil {
		if setup.Plan = plan(setup.Scenario, setup.Explorer); setup.Plan.Winning() {
			return errors.New("a fault on a winning request cannot be explored; give the request's number instead")
		}
	}
	outcome, err := runner.Finish(new(testing.T), setup)
	if err != nil {
		return err
	}
	r.exercised = r.exercised || slices.ContainsFunc(outcome.Verdicts, func(v checker.Verdict) bool {
		return v.Result != checker.Unknown && !v.Skipped
	})
	choice, violated := outcome.Find(x.wanted()...)
	if !violated {
		return nil
	}
	// The run may have been abandoned, so confirm the violation in a whole one.
	setup.Explorer, setup.Plan, setup.FixedPlan, setup.Decisions = nil, outcome.Plan, true, outcome.Decisions
	if outcome, err = runner.Finish(new(testing.T), setup); err != nil {
		return err
	}
	if confirmed, violated := outcome.Find(x.wanted()...); violated {
		if r.Violations++; r.Found == nil {
			r.Found, r.Wanted = &setup, confirmed.Wanted()
		}
	} else if slices.Contains(safety, choice.Property) {
		r.Doubt = "a violation did not recur when its run was replayed"
	}
	return nil
}

func (x *Search) wanted() (all []runner.Wanted) {
	if x.Wanted.Property != "" {
		return []runner.Wanted{x.Wanted}
	}
	for _, p := range safety {
		all = append(all, runner.Wanted{Property: p, Mechanism: x.Wanted.Mechanism})
	}
	return all
}

// crossCheck tests a search that found nothing. Random walks through the model may reach only known states, and seeds
// of the original scenario, in continuous time, may have no violation.
func (x *Search) crossCheck(ctx context.Context, walk runner.Setup, r *Result) error {
	e, rotation := walk.Explorer, campaign.Portfolio(x.Scenario, x.Implementation)
	for i := 0; i < crossChecks && r.Complete(); i++ {
		if ctx.Err() != nil {
			r.Doubt = "the search was stopped before its cross-check had finished"
			return nil
		}
		seed := runner.Setup{
			Scenario: x.Scenario, Implementation: x.Implementation, Seed: uint64(i + 1), Strategy: rotation[i%len(rotation)],
		}
		e.Walk(seed.Seed)
		if err := cmp.Or(x.try(walk, r), x.try(seed, r)); err != nil {
			return fmt.Errorf("cross-check with seed %d: %w", seed.Seed, err)
		}
		if r.Walked, r.Missed = e.Met, r.Found != nil; e.Unknown > 0 {
			r.Doubt = "a random run reached an unexplored state: the lock keeps more state than the search assumes"
		}
		x.report(e, i+1)
	}
	return nil
}
