package campaign

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// knobsText renders settings in the order of their names.
func knobsText(knobs map[string]string) string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(knobs)) {
		parts = append(parts, name+"="+knobs[name])
	}
	return strings.Join(parts, " ")
}

// Entrant is a lock that a sweep measures, in a scenario for its server.
type Entrant struct {
	Scenario       *scenarios.Scenario
	Implementation string
}

// Sweep runs several locks while quantities are varied, many seeds each, and measures every run. The result does not
// depend on how many workers there are.
type Sweep struct {
	Entrants []Entrant
	// Locks has the entrants' implementations; nil = the catalogue of this program.
	Locks *runner.Locks
	// Variations has the values of each quantity. Every combination is run; plots have the first quantity as their axis.
	Variations [][]scenarios.Variation
	Seeds      scenarios.Seeds
	Transport  runner.Transport
	Workers    Workers
	// Find is the property or the mechanism whose violations are counted; "" = any.
	Find string
	// Enough ends the sweep early: once it is closed no further seed is begun.
	Enough <-chan struct{}
	// Progress is told how many runs of all are done; it may be nil.
	Progress func(done, all int)
}

// Run runs the sweep. The runs come by lock, by the values of further quantities, by those of the first and by seed.
// Those that had not begun before ctx ended, or Enough was closed, are left out. An error says that it could not be run
// at all.
func (s *Sweep) Run(ctx context.Context) ([]measure.SweepRun, error) {
	var runs []measure.SweepRun
	err := s.Each(ctx, func(run measure.SweepRun) error {
		runs = append(runs, run)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return runs, nil
}

// sweepWindow bounds how far workers may run ahead of a slow seed, since their results wait in memory.
const sweepWindow = 1024

// Each is Run in constant memory: it passes the runs to each, in the same order, and stops if that fails.
func (s *Sweep) Each(ctx context.Context, each func(measure.SweepRun) error) error {
	tasks, labels, err := s.plan()
	if err != nil {
		return err
	}
	seeds := s.Seeds.Len()
	all, begun, done := len(tasks)*seeds, 0, 0
	waiting := map[int]*measure.SweepRun{}
	err = s.Workers.run(ctx, s.Locks, func() (task, bool) {
		if begun == all || begun-done == sweepWindow || closed(s.Enough) {
			return task{}, false
		}
		t := tasks[begun/seeds]
		t.Place, t.Seeds = begun, one(s.Seeds.At(begun%seeds))
		begun++
		return t, true
	}, func(a answer) error {
		if a.Workers != nil {
			return nil
		}
		run := labels[a.Place/seeds]
		run.Seed, run.Summary, run.Result, run.Shown = s.Seeds.At(a.Place%seeds), a.Summary, a.Result, a.shown()
		if problems := slices.Concat(a.Failures.First, a.Crashes.First); len(problems) > 0 {
			run.Error = problems[0].Text
		}
		for waiting[a.Place] = &run; waiting[done] != nil; done++ {
			if err := each(*waiting[done]); err != nil {
				return err
			}
			delete(waiting, done)
		}
		if s.Progress != nil {
			s.Progress(done+len(waiting), all)
		}
		return nil
	})
	if errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}

// plan returns a task and the labels of its runs for each lock and combination of values, all without a seed.
func (s *Sweep) plan() (tasks []task, runs []measure.SweepRun, err error) {
	for _, e := range s.Entrants {
		expectation, _ := e.Scenario.Expects(e.Implementation)
		for _, values := range combinations(s.Variations) {
			varied, err := e.Scenario.Vary(e.Implementation, values...)
			if err != nil {
				return nil, nil, err
			}
			setup := runner.Setup{Scenario: varied, Implementation: e.Implementation, Locks: s.Locks, Seed: 1}
			if err := runner.Check(setup); err != nil {
				return nil, nil, fmt.Errorf("%s: %w", joined(values), err)
			}
			tasks = append(tasks, task{
				Scenario: string(varied.YAML()), Implementation: e.Implementation, Transport: s.Transport, Measured: true,
			})
			runs = append(runs, measure.SweepRun{
				Scenario: e.Scenario.Name, Implementation: e.Implementation, Knobs: knobsText(expectation.Knobs),
				Quantity: string(values[0].Quantity), Value: values[0].Value, Number: values[0].Number(),
				Besides: joined(values[1:]), Find: s.Find, Clients: varied.Clients, Lease: varied.Lease,
				LatencyLow: varied.Latency.Min, LatencyHigh: varied.Latency.Max,
			})
		}
	}
	return tasks, runs, nil
}

// shown lists the guarantees that a run broke, and the mechanisms by which.
func (t *Tally) shown() (shown []string) {
	for _, p := range t.Properties {
		if p.Violated > 0 {
			shown = append(shown, string(p.Property))
		}
	}
	for _, m := range t.Mechanisms {
		shown = append(shown, m.Number)
	}
	return shown
}

// combinations takes one value of each quantity in every way; the first quantity changes fastest.
func combinations(quantities [][]scenarios.Variation) [][]scenarios.Variation {
	all := [][]scenarios.Variation{nil}
	for _, values := range slices.Backward(quantities) {
		var longer [][]scenarios.Variation
		for _, rest := range all {
			for _, v := range values {
				longer = append(longer, append([]scenarios.Variation{v}, rest...))
			}
		}
		all = longer
	}
	return all
}

func joined(values []scenarios.Variation) string {
	var parts []string
	for _, v := range values {
		parts = append(parts, v.String())
	}
	return strings.Join(parts, " ")
}

// summarise measures a run. The requests of ZooKeeper are in its history, those of Redis only as far as they matter
// there.
func summarise(outcome *runner.Outcome) (*measure.Summary, error) {
	run, err := measure.Of(outcome.Timeline)
	if err != nil {
		return nil, err
	}
	if len(outcome.Requests) > 0 {
		run.Requests, run.WakeUps = outcome.Requests, outcome.WakeUps
	}
	return run.Summary(), nil
}
