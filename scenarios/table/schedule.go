package table

import (
	"cmp"
	"context"
	"iter"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/cases"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// batch is a group of cases with one seed. Its runs are
//
//	control -> survey -> a case for each moment
//
// If the control is bad, a case counts only for what its fault has added; see noteControl.
type batch struct {
	cell  *Cell
	group int
	seed  uint64
	// shared has the controls and surveys of the lock with this seed, since most columns have the same ones.
	shared map[string]*sharedRun
}

type sharedRun struct {
	result  *trial.Result
	waiting []func(*trial.Result)
}

// schedule hands out the runs of a table.
type schedule struct {
	table *Table
	ready []trial.Trial
	err   error
	// punctual has the runs in which no waiter oversleeps.
	punctual map[string]*sharedRun
	listener Listener
	// The listener has been told of so many rows, and so many have had their controls credited.
	told, credited int
}

// Listener is told how many batches have begun, and of each cell and row, in order, as soon as that is complete. It is
// told of a cell again if a control of a later column has changed that.
type Listener struct {
	Progress func(begun, all int)
	Cell     func(Row, *Cell) error
	Row      func(index int) error
}

// Fill makes the runs of all cells.
func (t *Table) Fill(ctx context.Context, l Listener) error {
	all, begun := 0, 0
	for b := range t.batches {
		b.cell.pending++
		all++
	}
	s := &schedule{table: t, punctual: map[string]*sharedRun{}, listener: l}
	nextBatch, stop := iter.Pull(t.batches)
	defer stop()
	err := t.runs.Observe(ctx, func() (next trial.Trial, more bool) {
		for len(s.ready) == 0 {
			b, more := nextBatch()
			if !more || s.err != nil {
				return next, false
			}
			begun++
			l.Progress(begun, all)
			s.begin(b)
			s.settle(b.cell)
		}
		next, s.ready = s.ready[0], s.ready[1:]
		return next, true
	})
	return cmp.Or(err, s.err)
}

// mostSharedSeeds bounds the memory for the controls and surveys of a row.
const mostSharedSeeds = 1000

// batches go lock by lock, since the worker of a Go test has one lock at hand at a time. They go cell by cell, so that
// an interrupt finds most of the work done so far in finished cells.
func (t *Table) batches(yield func(batch) bool) {
	for _, r := range t.Rows {
		sharedBySeed := map[int]map[string]*sharedRun{}
		for _, c := range r.Applicable() {
			for place := range t.Seeds.Len() {
				if c.search.Search != nil && place >= DefaultSeeds { // further seeds are better spent on draws
					break
				}
				shared := sharedBySeed[place]
				if shared == nil {
					shared = map[string]*sharedRun{}
				}
				if place < mostSharedSeeds {
					sharedBySeed[place] = shared
				}
				for i, g := range c.Groups {
					if place%g.SeedsPerRun == 0 && !yield(batch{c, i, t.Seeds.At(place), shared}) {
						return
					}
				}
			}
		}
	}
}

func (s *schedule) begin(b batch) {
	c, g := b.cell, b.cell.Groups[b.group]
	if c.search.Search != nil && b.group == 0 && b.seed == s.table.Seeds.At(0) {
		s.surveyForSearch(b)
	}
	s.share(b, g.ControlScenario(), func(control *trial.Result) {
		canCompare := c.noteControl(g.Control, b.seed, control)
		if !canCompare {
			c.leaveOut(c.record(b.group, cases.Case{Name: g.Name}))
			return
		}
		s.share(b, g.Survey, func(survey *trial.Result) {
			all, err := g.Cases(survey.Moments)
			s.err = cmp.Or(s.err, err)
			for _, each := range all {
				s.run(c, each, b.seed, func(r *trial.Result) {
					c.addBeyond(c.record(b.group, each), each, b.seed, r, control)
					if r.Counts && !g.SeveralFaults && control.Anomalies == nil {
						c.noteWait(Witness{Case: each, Result: r, group: b.group, Seed: b.seed}, control)
					}
				})
			}
		})
	})
}

func (s *schedule) run(c *Cell, of cases.Case, seed uint64, then func(*trial.Result)) {
	s.ready = append(s.ready, trial.Trial{
		Setup: s.table.Setup(c.Lock, of.Scenario, seed), Stage: of.Stage, Then: s.await(c, then),
	})
}

// await keeps a cell's search from going on until the returned function has been called.
func (s *schedule) await(c *Cell, then func(*trial.Result)) func(*trial.Result) {
	c.pending++
	return func(r *trial.Result) {
		then(r)
		s.settle(c)
	}
}

func (s *schedule) settle(c *Cell) {
	c.pending--
	if c.pending > 0 {
		return
	}
	s.searchOn(c)
	if c.pending == 0 && !c.repeated {
		c.pending++ // some of those runs may have been made already, and end at once
		s.repeatOnTime(c)
		c.pending--
	}
	s.tellCompleteRows()
}

func (s *schedule) tellCompleteRows() {
	for s.err == nil && s.told < len(s.table.Rows) {
		r := s.table.Rows[s.told]
		s.tellCompleteCells(r)
		if s.err != nil || !r.Complete() {
			return
		}
		if s.credited == s.told { // this can give the row further runs
			s.credited++
			s.creditControls(r)
			continue
		}
		s.err = s.listener.Row(s.told)
		s.told++
	}
}

func (s *schedule) tellCompleteCells(r Row) {
	for _, c := range r.Applicable() {
		if c.pending > 0 || s.err != nil {
			return
		}
		if !c.finished {
			s.err = s.listener.Cell(r, c)
			c.finished = s.err == nil
		}
	}
}

// share calls then with the result of a run that is made only once. Without a scenario the result is empty. A run that
// fails does so for the whole batch.
func (s *schedule) share(b batch, scenario *scenarios.Scenario, then func(*trial.Result)) {
	if scenario == nil {
		then(&trial.Result{})
		return
	}
	unlessFailed := s.await(b.cell, func(r *trial.Result) {
		if r.Failure == "" {
			then(r)
			return
		}
		whole := cases.Case{Name: b.cell.Groups[b.group].Name, Scenario: scenario}
		failed := &trial.Result{Failure: r.Failure, FailedAt: r.FailedAt, Events: r.Events, Overslept: r.Overslept}
		b.cell.add(b.cell.record(b.group, whole), whole, b.seed, failed)
	})
	s.once(b.shared, withoutName(scenario), trial.Trial{
		Setup: s.table.Setup(b.cell.Lock, scenario, b.seed), Then: unlessFailed,
	})
}

func withoutName(s *scenarios.Scenario) string {
	nameless := *s
	nameless.Name, nameless.About = "", ""
	return string(nameless.YAML())
}

// once makes a run, unless one with that key has been made or begun.
func (s *schedule) once(runs map[string]*sharedRun, key string, t trial.Trial) {
	switch run := runs[key]; {
	case run == nil:
		run = &sharedRun{waiting: []func(*trial.Result){t.Then}}
		runs[key], t.Then = run, run.finish
		s.ready = append(s.ready, t)
	case run.result == nil:
		run.waiting = append(run.waiting, t.Then)
	default:
		t.Then(run.result)
	}
}

func (run *sharedRun) finish(r *trial.Result) {
	run.result = r
	for _, then := range run.waiting {
		then(r)
	}
}

// Setup is that of a run of the table. It does not depend on the scenario's name. So up to its fault, a case is the
// same run as its survey.
func (t *Table) Setup(l Lock, s *scenarios.Scenario, seed uint64) runner.Setup {
	setup := t.runs.Setup(campaign.Entrant{Scenario: s, Implementation: l.Name}, seed)
	setup.Oversleep = runner.OversleepOf(&scenarios.Scenario{}, seed)
	setup.Oversleep.Brief = true
	return setup
}
