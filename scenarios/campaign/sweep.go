package campaign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/quantity"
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
	// Options replace, by the index of an entrant, those that its scenario gives the lock.
	Options map[int]map[string]string
	// Locks has the entrants' implementations; nil = the catalogue of this program.
	Locks *runner.Locks
	// Variations has the values of each quantity. Every combination is run; plots have the first quantity as their axis.
	Variations [][]scenarios.Variation
	Seeds      scenarios.Seeds
	Transport  runner.Transport
	Workers    Workers
	// Find lists, with commas, the properties or mechanisms whose violations are counted; "" = any.
	Find string
	// GateView runs and measures as a gate does: some overlaps are excused, and the holder of a user-supplied lock stops
	// at the end of its lease. Otherwise each scenario is Measured.
	GateView bool
	// Grants, if not zero, has each run measure a steady state: after a warm-up, so many grants per client, and more
	// where clients are few. See CanBeSteady. A scenario that states its grants keeps them. A run that contradicts
	// Little's law is repeated with more.
	Grants int
	// Real, if set, is called for each lock and combination after all simulations. It fills in the run from a real
	// server, and reports whether it has one for this lock.
	Real func(ctx context.Context, s *scenarios.Scenario, run *measure.SweepRun) bool
	// Enough ends the sweep early: once it is closed no further seed is begun.
	Enough <-chan struct{}
	// Progress is told how many runs of all are done; it may be nil.
	Progress func(done, all int)

	checked []sweepCell // the plan of the latest Check
}

// Run runs the sweep. The runs come by lock, by the values of further quantities, by those of the first and by seed.
// Those that had not finished before ctx ended, or not begun before Enough was closed, are left out. An error says that
// it could not be run at all.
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

// Points lists each lock with each combination of values, in the order of Run, as a run without a seed or a result.
func (s *Sweep) Points() ([]measure.SweepRun, error) {
	cells, err := s.cells()
	var points []measure.SweepRun
	for _, c := range cells {
		points = append(points, c.labels)
	}
	return points, err
}

// sweepWindow bounds how far workers may run ahead of a slow seed, since their results wait in memory.
const sweepWindow = 1024

// Each is Run in constant memory: it passes the runs to each, in the same order, and stops if that fails.
func (s *Sweep) Each(ctx context.Context, each func(measure.SweepRun) error) error {
	cells, err := s.cells()
	if err != nil {
		return err
	}
	if err := s.simulate(ctx, cells, each); err != nil || s.Real == nil {
		return err
	}
	for _, c := range cells {
		run := c.labels
		run.Real, run.Profile = true, ""
		if ctx.Err() == nil && !closed(s.Enough) && s.Real(ctx, c.scenario, &run) && ctx.Err() == nil {
			if err := each(run); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *Sweep) simulate(ctx context.Context, cells []sweepCell, each func(measure.SweepRun) error) error {
	seeds := s.Seeds.Len()
	all, begun, done := len(cells)*seeds, 0, 0
	waiting := map[int]*measure.SweepRun{}
	doublings := map[int]int{} // by place
	var again []int
	taskAt := func(place int) task {
		t := cells[place/seeds].doubled(doublings[place])
		t.Place, t.Seeds = place, one(s.Seeds.At(place%seeds))
		return t
	}
	err := s.Workers.run(ctx, s.Locks, func() (task, bool) {
		if len(again) > 0 {
			t := taskAt(again[0])
			again = again[1:]
			return t, true
		}
		if begun == all || begun-done == sweepWindow || closed(s.Enough) {
			return task{}, false
		}
		begun++
		return taskAt(begun - 1), true
	}, func(a answer) error {
		if a.Workers != nil {
			return nil
		}
		if needsLongerRun(a.Summary) && doublings[a.Place] < mostDoublings && !closed(s.Enough) {
			doublings[a.Place]++
			again = append(again, a.Place)
			return nil
		}
		run := cells[a.Place/seeds].result(s.Seeds.At(a.Place%seeds), &a)
		run.ScenarioText = taskAt(a.Place).Scenario
		delete(doublings, a.Place)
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
	if !errors.Is(err, context.Canceled) {
		return err
	}
	for _, place := range slices.Sorted(maps.Keys(waiting)) { // finished ahead of one that was interrupted
		if err := each(*waiting[place]); err != nil {
			return err
		}
	}
	return nil
}

// sweepCell is one lock with one combination of values. Its task and labels lack the seed.
type sweepCell struct {
	scenario *scenarios.Scenario
	task     task
	labels   measure.SweepRun

	lock         impl.Entry
	variedFaults []variedFault
	mixed        bool // see Sweep.Mixes
}

func (c *sweepCell) result(seed uint64, a *answer) measure.SweepRun {
	run := c.labels
	run.Seed, run.Summary, run.Result, run.Shown = seed, a.Summary, a.Result, a.shown()
	countOnlyAskedProbes(&run, a.Probed)
	if c.mixed {
		countOnlyComparable(&run, &a.Tally)
	}
	if problems := slices.Concat(a.Failures.First, a.Crashes.First); len(problems) > 0 {
		run.Error = problems[0].Text
	}
	if run.Summary != nil {
		run.MissedFaults, run.Unchecked = c.missedFaults(&a.Tally), c.unchecked(&a.Tally)
		run.Undecided, run.Unexercised = withoutVerdict(&run, &a.Tally)
	}
	return run
}

// mostDoublings bounds the cost of a lock that starves a client, whose waits no window can measure.
const mostDoublings = 3

// needsLongerRun reports whether a steady state was too short for its waits, and more grants would lengthen it.
func needsLongerRun(s *measure.Summary) bool {
	return s != nil && s.Window != nil && s.Window.Cut == "" && !s.Window.ObeysLittlesLaw()
}

// doubled is the cell's task with its grants doubled so many times.
func (c *sweepCell) doubled(times int) task {
	t := c.task
	if times > 0 {
		longer := *c.scenario
		longer.Grants <<= times
		t.Scenario = string(longer.YAML())
	}
	return t
}

// cells reuses the plan of Check, which takes seconds for a large sweep.
func (s *Sweep) cells() ([]sweepCell, error) {
	if s.checked != nil {
		return s.checked, nil
	}
	return s.plan()
}

// mostPoints is as many as a saved sweep can have.
const mostPoints = 10_000

func (s *Sweep) checkSize() error {
	points, factors := len(s.Entrants), []string{quantity.Plural(len(s.Entrants), "lock")}
	for _, values := range s.Variations {
		points = min(points*len(values), mostPoints+1)
		factors = append(factors, quantity.Plural(len(values), "value"))
	}
	if points > mostPoints {
		return fmt.Errorf("%s make more than %d points; vary fewer values, or divide them among several sweeps",
			strings.Join(factors, " by "), mostPoints)
	}
	return nil
}

func (s *Sweep) plan() (cells []sweepCell, err error) {
	if err := s.checkSize(); err != nil || len(s.Variations) == 0 {
		return nil, err
	}
	place := scenarios.Places(s.Variations[0])
	for i, e := range s.Entrants {
		lock, err := s.Locks.Catalogue().Lookup(e.Implementation)
		if err != nil {
			return nil, err
		}
		for _, values := range combinations(s.Variations) {
			varied, err := e.vary(lock, values, s.Options[i])
			if err == nil && s.Grants > 0 {
				varied, err = steady(varied, e.Implementation, s.Grants)
			}
			if err != nil {
				return nil, err
			}
			if !s.GateView {
				varied = varied.Measured()
			}
			setup := runner.Setup{Scenario: varied, Implementation: e.Implementation, Locks: s.Locks, Seed: 1}
			if err := runner.Check(setup); err != nil {
				return nil, fmt.Errorf("%s: %w", joined(values), err)
			}
			labels := measure.SweepRun{
				Scenario: e.Scenario.Name, Implementation: e.Implementation, Knobs: s.knobsOf(i),
				Quantity: string(values[0].Quantity), Value: values[0].Value,
				Number:  place(values[0]),
				Besides: joined(values[1:]), Find: s.Find, Clients: varied.Clients, Lease: varied.Lease,
				LatencyLow: varied.Latency.Min, LatencyHigh: varied.Latency.Max, GateView: s.GateView,
			}
			if varied.Profile.Covers(varied.Server) {
				labels.Profile, labels.BusyProfile = varied.Profile.Name, varied.Profile.BusyMachine
			}
			labels.TableResults = varied.HasTableResults(lock.Guarantees)
			labels.Workload = workloadOf(varied, lock)
			labels.Workload.Directions = e.directions(values)
			cells = append(cells, sweepCell{varied, task{
				Scenario: string(varied.YAML()), Implementation: e.Implementation, Transport: s.transport(), Measured: true,
			}, labels, lock, e.variedFaults(varied, values), s.Mixes()})
		}
	}
	return cells, nil
}

func (e Entrant) vary(
	lock impl.Entry, values []scenarios.Variation, options map[string]string,
) (*scenarios.Scenario, error) {
	values = slices.Clone(values)
	for _, name := range slices.Sorted(maps.Keys(options)) {
		if !scenarios.Quantity(name).IsOption() {
			return nil, fmt.Errorf("%s: %s is no option of a lock; vary it instead", e.Implementation, name)
		}
		values = append(values, scenarios.Variation{Quantity: scenarios.Quantity(name), Value: options[name]})
	}
	s := e.Scenario
	if own, set := options[string(scenarios.VaryLoss)]; set { // an option is never packet loss
		s = s.WithOptions(lock.Name, map[string]string{string(scenarios.VaryLoss): own})
	}
	return s.VaryFor(lock, values...)
}

func (e Entrant) directions(values []scenarios.Variation) map[string]string {
	all := map[string]string{}
	for _, v := range values {
		if direction := v.Quantity.Direction(e.Scenario, e.Implementation); direction != "" {
			all[string(v.Quantity)] = direction
		}
	}
	if len(all) == 0 {
		return nil
	}
	return all
}

// knobsOf renders the options of an entrant that are not varied.
func (s *Sweep) knobsOf(i int) string {
	e := s.Entrants[i]
	expectation, _ := e.Scenario.Expects(e.Implementation)
	knobs := map[string]string{}
	maps.Copy(knobs, expectation.Knobs)
	maps.Copy(knobs, s.Options[i])
	for _, values := range s.Variations {
		delete(knobs, string(values[0].Quantity))
	}
	return knobsText(knobs)
}

// Names lists the entrants as their runs name them.
func (s *Sweep) Names() (names []string) {
	for i, e := range s.Entrants {
		names = append(names, (&measure.SweepRun{Implementation: e.Implementation, Knobs: s.knobsOf(i)}).Name())
	}
	return names
}

// CanBeSteady reports whether Grants may be set: in every combination all clients repeat for ever, with no fault but
// constant packet loss.
func (s *Sweep) CanBeSteady() bool {
	trial := *s
	trial.Grants = 1
	_, err := trial.plan()
	return err == nil
}

// fewestGrants keeps the window of a run with few clients from being mostly noise.
const fewestGrants = 200

// steady is the scenario stopped by its number of grants instead of by the clock.
func steady(s *scenarios.Scenario, implementation string, window int) (*scenarios.Scenario, error) {
	e, _ := s.Expects(implementation)
	transient := slices.DeleteFunc(slices.Clone(s.FaultsFor(e)), isConstantLoss)
	if len(transient)+len(s.Swarm)+len(s.Targets)+s.Settle > 0 {
		return nil, fmt.Errorf("scenario %s has faults, and so no steady state", s.Name)
	}
	for _, name := range scenarios.ProgramNames(s.Programs) {
		if s.Programs[name].Rounds != 0 {
			return nil, fmt.Errorf("scenario %s has no steady state: the program of %s must end in \"repeat\"", s.Name, name)
		}
	}
	stopped := *s
	stopped.Heal, stopped.Until = 0, scenarios.MaxSpan/2
	stopped.Grants = cmp.Or(s.Grants, measure.WithWarmUp(max(window, fewestGrants/len(s.Programs))))
	return &stopped, nil
}

// isConstantLoss reports whether a fault drops packets from the start to the end of a run.
func isConstantLoss(t faults.Template) bool {
	f := t.High()
	return f.LastsWholeRun() && slices.Contains(f.When, faults.Trigger{Moment: faults.AtTime})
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
