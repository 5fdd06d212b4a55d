package table

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/scenarios/table/cases"
	"github.com/picklock-dev/picklock/scenarios/table/moment"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// Cell is one lock under one kind of fault. It does not depend on the order in which its runs finish.
type Cell struct {
	Tally

	Lock   Lock
	Fault  string
	Lease  time.Duration
	Groups []*cases.Group
	search searchState
	// pending counts the batches that have not begun, and the runs that have not finished.
	pending int
	// withinLease says that the lock cannot be held for longer than its lease, even without a fault.
	withinLease bool
	tried       map[string]*TriedCase
	// Witnesses are the simplest runs with each result. An overlap that is not linearizable comes before any other.
	Witnesses map[Result][]Witness
	// Samples has the simplest run with each symptom.
	Samples map[Symptom]Witness
	// LongestIdle is measured in the enumerated cases, with punctual waiters. In a drawn case it would only measure the
	// drawn length. lateWaits are the runs with late waiters in which it seemed longest.
	LongestIdle time.Duration
	lateWaits   []Witness
	// lateOverlap is the longest overlap of a run with late waiters.
	lateOverlap lateOverlap
	// badControls wait for the end of the row, see creditControls. FailsPlainly then says that the lock is bad in plain
	// contention, so that no cell of it is good.
	badControls  []badControl
	FailsPlainly bool
	// sampledControls counts the bad controls that are explained here, since the table lacks their column.
	sampledControls int
	// repeated says that the last stage has begun, see repeatOnTime.
	repeated bool
	// finished says that all its runs have been made and explained. An Interrupted cell replaces one that was not.
	finished, Interrupted bool
}

// Tally counts the runs of a cell or of a case.
type Tally struct {
	Runs           int // that count, see trial.Result
	Bad            map[Result]int
	LongestOverlap time.Duration
	// NotLinearizable counts some of the runs with an overlap.
	NotLinearizable int
	// Fenced and CutShort count the runs with that cost, and GaveUp those that were cut short without a fault.
	Fenced, CutShort, GaveUp int
	// LeftOut counts the groups and cases that were bad without their fault. addedNothing counts those of them that
	// were run, and were no worse with it.
	LeftOut, addedNothing int
}

// TriedCase counts the runs of one case of a cell.
type TriedCase struct {
	Tally

	Name   string
	Group  int
	Moment moment.Moment
	// Drawn says that it stands for all drawn cases of a form.
	Drawn bool
	// origin is the column that has the case. Only a control can come from another one.
	origin    string
	IsControl bool
	// punctualOverlap is the longest of its runs in which nobody was late.
	punctualOverlap time.Duration
}

// Witness is a run that had a bad result, with what it takes to repeat it.
type Witness struct {
	cases.Case
	*trial.Result

	origin string
	group  int
	Seed   uint64
	// Punctual says that its case and seed have the result with punctual waiters too.
	Punctual bool
	// Workload names the column that a control would count for, if the table lacks it; "" for any other run.
	Workload string
}

// FullName is what "picklock list" takes after cases.Prefix.
func (w Witness) FullName() string { return w.origin + "/" + w.Name }

// mostWitnesses leaves others to try if the simplest run does not repeat.
const mostWitnesses = 5

func newCell(l Lock, fault string) *Cell {
	return &Cell{
		Lock: l, Fault: fault, tried: map[string]*TriedCase{}, Witnesses: map[Result][]Witness{},
		Samples: map[Symptom]Witness{},
	}
}

func (c *Cell) record(group int, of cases.Case) *TriedCase {
	if c.tried[of.Name] == nil {
		c.tried[of.Name] = &TriedCase{Name: of.Name, Group: group, Moment: of.Moment, origin: c.Fault}
	}
	return c.tried[of.Name]
}

func (c *Cell) recordDrawn(name string) *TriedCase {
	tried := c.record(len(c.Groups), cases.Case{Name: name})
	tried.Drawn = true
	return tried
}

func (c *Cell) recordControl(b badControl) *TriedCase {
	tried := c.record(len(c.Groups)+1, cases.Case{Name: b.origin + "/" + b.Name})
	tried.origin, tried.IsControl = b.origin, true
	return tried
}

func (c *Cell) leaveOut(tried *TriedCase) {
	c.LeftOut++
	tried.LeftOut++
}

func (c *Cell) add(tried *TriedCase, of cases.Case, seed uint64, r *trial.Result) {
	c.count(r)
	tried.count(r)
	w := Witness{Case: of, Result: r, origin: tried.origin, group: tried.Group, Seed: seed}
	c.noteOverlap(tried, w)
	for _, shown := range resultsToShow(r) {
		c.sample(shown, w)
		all := append(slices.Clone(c.Witnesses[shown]), w)
		slices.SortFunc(all, func(a, b Witness) int {
			if shown == Overlap && a.NotLinearizable != b.NotLinearizable {
				return ahead(a.NotLinearizable)
			}
			return simplerFirst(a, b)
		})
		c.Witnesses[shown] = all[:min(len(all), mostWitnesses)]
	}
}

func simplerFirst(a, b Witness) int {
	return cmp.Or(a.Faults-b.Faults, a.group-b.group, a.Events-b.Events, cmp.Compare(a.Seed, b.Seed),
		cmp.Compare(a.Name, b.Name))
}

// ahead is the result of a comparison whose first or second item comes first.
func ahead(first bool) int {
	if first {
		return -1
	}
	return 1
}

func (t *Tally) count(r *trial.Result) {
	if r.Counts {
		t.Runs++
		t.LongestOverlap = max(t.LongestOverlap, r.LongestOverlap)
		t.countCost(r)
		if r.NotLinearizable {
			t.NotLinearizable++
		}
	}
	for _, bad := range BadResultsOf(r) {
		if t.Bad == nil {
			t.Bad = map[Result]int{}
		}
		t.Bad[bad]++
	}
}

func (t *Tally) countCost(r *trial.Result) {
	if r.Fenced && !slices.Contains(r.Anomalies, anomaly.Refused) {
		t.Fenced++
	}
	if r.CutShort {
		t.CutShort++
	}
	if givesUp(r) {
		t.GaveUp++
	}
}

func givesUp(r *trial.Result) bool { return r.Counts && r.CutShort && r.Faults == 0 }

// resultsToShow are those for which a run can be a witness.
func resultsToShow(r *trial.Result) []Result {
	if givesUp(r) {
		return append(BadResultsOf(r), GivesUp)
	}
	return BadResultsOf(r)
}

// BadResultsOf lists what went wrong in a run.
func BadResultsOf(r *trial.Result) (all []Result) {
	if r.Failure != "" {
		all = append(all, Failed)
	}
	for _, kind := range r.Anomalies {
		if r.Counts {
			all = append(all, resultOf(kind))
		}
	}
	return all
}

func resultOf(kind anomaly.Kind) Result {
	return AnomalyResults[slices.IndexFunc(AnomalyResults, func(r Result) bool { return r.Kind == kind })]
}

// Results is the verdict: whatever went wrong, or else whether anything was tested and what safety has cost.
func (t *Tally) Results() (all []Result) {
	for _, r := range BadResults {
		if t.Bad[r] > 0 {
			all = append(all, r)
		}
	}
	switch {
	case all != nil:
		return all
	case t.Runs == 0:
		return []Result{NotTested}
	case t.Fenced > 0:
		return []Result{Fenced}
	case t.GaveUp > 0:
		return []Result{GivesUp}
	}
	return []Result{OK}
}

// Results are what the cell says, the worst first. It takes a nil cell too.
func (c *Cell) Results() []Result {
	if c == nil {
		return []Result{Elsewhere}
	}
	if c.Interrupted {
		return []Result{Interrupted}
	}
	if c.FailsPlainly && c.Bad == nil && c.Runs+c.addedNothing > 0 {
		return []Result{NoWorse}
	}
	return c.Tally.Results()
}

// Survived reports whether the cell was tested, and nothing went wrong.
func (c *Cell) Survived() bool { return slices.Contains(GoodResults, c.Results()[0]) }

// Broken reports whether the cell has an anomaly.
func (c *Cell) Broken() bool { return c.Results()[0].Kind != "" }

// Cases lists what was tried, in the order of the column's file.
func (c *Cell) Cases() []*TriedCase {
	return slices.SortedFunc(maps.Values(c.tried), func(a, b *TriedCase) int {
		return cmp.Or(a.Group-b.Group, moment.Compare(a.Moment, b.Moment), cmp.Compare(a.Name, b.Name))
	})
}

// DrawnRuns counts the runs of drawn cases.
func (c *Cell) DrawnRuns() (runs int) {
	for _, tried := range c.Cases() {
		if tried.Drawn {
			runs += tried.Runs
		}
	}
	return runs
}

// HasDraws reports whether the column has drawn cases for the lock.
func (c *Cell) HasDraws() bool { return c.search.Search != nil }
