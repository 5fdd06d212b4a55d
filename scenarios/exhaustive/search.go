// Package exhaustive explores every schedule and fault placement of a small scenario. docs/guides/search.md describes
// what that covers.
package exhaustive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

const (
	// crossChecks is the number of random walks, and of ordinary seeds, that test a search without a violation.
	crossChecks = 500
	// maxStates and maxPlans limit memory use.
	maxStates = 10_000_000
	maxPlans  = 100_000

	stopped = "the search was stopped by its budget, an interrupt or its limit of states"
)

// Search is an exhaustive search.
type Search struct {
	Scenario       *scenarios.Scenario
	Implementation string
	Locks          *runner.Locks
	PlainBuild     bool // the lock reads the runtime's clock, which does not tick in milliseconds
	Transport      runner.Transport
	Wanted         runner.Wanted
	Bound          *int           // on deviations; nil = see defaultBound and defaultRuns
	All            bool           // continue after a violation
	Progress       func(Progress) // may be nil

	lock     impl.Entry
	unmerged bool // for tests of merging
}

// Progress is the state of a running search.
type Progress struct {
	Runs, States int
	// Of Sampled states from random walks, Covered have been explored. Both are 0 for a search that will not reach all.
	Covered, Sampled int
	// The search of a user-supplied lock has run Done of the Schedules with so many Deviations.
	Deviations, Done, Schedules int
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
	// Narrowed says that only the lower end of some range of durations was tried.
	Narrowed bool
	// Deviations is the bound up to which a user-supplied lock was searched, or -1. One more takes NextRuns further runs.
	Deviations, NextRuns int
	// Idle lists the scenario's faults of whose kind no run injected any, as when a trigger names a command that the
	// lock does not send.
	Idle []faults.Template

	exercised        bool
	covered, sampled int // see Progress
}

// Complete reports whether no schedule of the model has a violation.
func (r *Result) Complete() bool { return r.Found == nil && r.Bounded == "" && r.Doubt == "" }

// Run searches until it is done or ctx ends.
func (x *Search) Run(ctx context.Context) (_ *Result, err error) {
	if x.lock, err = x.Locks.Lookup(x.Implementation); err != nil {
		return nil, err
	}
	if x.lock.Library && x.Scenario.Cases != "" {
		return nil, fmt.Errorf("each seed of %s draws its own workload; search one such as small-race", x.Scenario.Name)
	}
	obstacle := x.obstacle()
	model, schedules := x.model(obstacle == "")
	r := &Result{Schedules: schedules, Properties: names(x.properties()), Deviations: -1, Idle: slices.Clone(model.Faults)}
	// The seed decides only the lock's own random numbers.
	setup := runner.Setup{
		Scenario: model, Implementation: x.Implementation, Locks: x.Locks, Transport: x.Transport, Seed: 1, FixedPlan: true,
	}
	if x.lock.Library {
		return r, x.widen(ctx, setup, r, obstacle)
	}
	return r, x.depthFirst(ctx, setup, r, obstacle)
}

func (x *Search) properties() []checker.Property {
	if x.Wanted.Property != "" {
		return []checker.Property{x.Wanted.Property}
	}
	return safety
}

// ending is what an enumeration without a violation has left out.
type ending struct {
	obstacle                  string
	bound                     int
	cut, narrowed, unfinished bool
}

func (r *Result) conclude(e ending, model *scenarios.Scenario) {
	switch r.Narrowed = e.narrowed; {
	case !r.exercised:
		r.Doubt, r.Deviations = "no run exercised "+r.Properties, -1
		if e.cut {
			r.Doubt += " with " + AtMost(e.bound)
		}
	case e.obstacle != "":
		r.Bounded = AtMost(e.bound) + "; a complete search needs " + e.obstacle
	case e.cut:
		r.Bounded = AtMost(e.bound)
	case e.unfinished:
		r.Doubt = fmt.Sprintf("a client had not finished its workload at the scenario's until, %v", model.Until)
	case e.narrowed:
		r.Doubt = "the scenario has ranges of durations, of which only the lower end was tried"
	}
}

func (x *Search) report(p Progress, r *Result) {
	if x.Progress != nil {
		p.Runs, p.States, p.Covered, p.Sampled, p.Checks = r.Runs, r.States, r.covered, r.sampled, crossChecks
		x.Progress(p)
	}
}

// explore makes one run of the search, and records its violation.
func (x *Search) explore(e runner.Exploration, r *Result) (*runner.Explored, error) {
	if e.Setup.Plan.Winning() {
		return nil, errors.New("a fault on a winning request cannot be explored; give the request's number instead")
	}
	explored, err := runner.Explore(new(testing.T), e)
	if err != nil {
		return nil, err
	}
	return explored, x.note(e.Setup, explored.Outcome, r)
}

// try makes an ordinary run, and records its violation.
func (x *Search) try(setup runner.Setup, r *Result) error {
	outcome, err := runner.Finish(new(testing.T), setup)
	if err != nil {
		return err
	}
	return x.note(setup, outcome, r)
}

// note adds what a run has shown to the result.
func (x *Search) note(setup runner.Setup, outcome *runner.Outcome, r *Result) error {
	for i, strikes := range outcome.Strikes {
		r.Idle = slices.DeleteFunc(r.Idle, func(t faults.Template) bool {
			return strikes > 0 && t.Low().Kind == outcome.Plan[i].Kind
		})
	}
	if why := outcome.Timeline.Unsupported(); why != "" {
		r.Doubt = "a run could not be checked: " + why
	}
	r.exercised = r.exercised || slices.ContainsFunc(outcome.Verdicts, func(v checker.Verdict) bool {
		return v.Result != checker.Unknown && !v.Skipped
	})
	// A panic ends a run before the properties are checked, so it counts whatever the search is for.
	wanted := append(x.wanted(), runner.Wanted{Property: checker.LockCode})
	choice, violated := outcome.Find(wanted...)
	if !violated {
		return nil
	}
	// The run may have been abandoned, so confirm the violation in a whole one.
	setup.Plan, setup.FixedPlan, setup.Decisions = outcome.Plan, true, outcome.Decisions
	whole, err := runner.Finish(new(testing.T), setup)
	if err != nil {
		return err
	}
	if confirmed, violated := whole.Find(wanted...); violated {
		if r.Violations++; r.Found == nil {
			r.Found, r.Wanted = &setup, confirmed.Wanted()
		}
	} else if x.lock.Library || slices.Contains(safety, choice.Property) {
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
func (x *Search) crossCheck(ctx context.Context, r *Result, walk func(seed uint64) (known bool, _ error)) error {
	rotation := campaign.Portfolio(x.Scenario, x.Implementation)
	for i := 0; i < crossChecks && r.Complete(); i++ {
		if ctx.Err() != nil {
			r.Doubt = "the search was stopped before its cross-check had finished"
			return nil
		}
		seed := runner.Setup{
			Scenario: x.Scenario, Implementation: x.Implementation, Seed: uint64(i + 1), Strategy: rotation[i%len(rotation)],
			Locks: x.Locks,
		}
		known, err := walk(seed.Seed)
		if err == nil {
			err = x.try(seed, r)
		}
		if err != nil {
			return fmt.Errorf("cross-check with seed %d: %w", seed.Seed, err)
		}
		if r.Missed = r.Found != nil; !known {
			r.Deviations = -1
			r.Doubt = "a random run reached an unexplored state: the lock keeps more state than the search assumes"
		}
		x.report(Progress{Checked: i + 1}, r)
	}
	return nil
}
