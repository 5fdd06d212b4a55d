package compare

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

// cell is one lock under one kind of fault. It does not depend on the order in which its runs finish.
type cell struct {
	tally

	lock   lock
	fault  string
	lease  time.Duration
	groups []*cases.Group
	search searchState
	// pending counts the batches that have not begun, and the runs that have not finished.
	pending int
	// withinLease says that the lock cannot be held for longer than its lease, even without a fault.
	withinLease bool
	tried       map[string]*triedCase
	// witnesses are the simplest runs with each result, and saved has the counterexample that was made of them. An
	// overlap that is not linearizable comes before any other.
	witnesses map[result][]witness
	saved     map[result]counterexample
	// samples has the simplest run with each symptom. further has those that are explained, beyond the saved ones.
	samples   map[symptom]witness
	explained map[symptom]bool
	further   []counterexample
	// longestIdle is measured in the enumerated cases, with punctual waiters. In a drawn case it would only measure the
	// drawn length. lateWaits are the runs with late waiters in which it seemed longest.
	longestIdle time.Duration
	lateWaits   []witness
	// lateOverlap is the longest overlap of a run with late waiters.
	lateOverlap lateOverlap
	// badControls wait for the end of the row, see creditControls. failsPlainly then says that the lock is bad in plain
	// contention, so that no cell of it is good.
	badControls  []badControl
	failsPlainly bool
	// sampledControls counts the bad controls that are explained here, since the table lacks their column.
	sampledControls int
	// repeated says that the last stage has begun, see repeatOnTime.
	repeated bool
	// finished says that all its runs have been made and explained. An interrupted cell replaces one that was not.
	finished, interrupted bool
}

// tally counts the runs of a cell or of a case.
type tally struct {
	runs           int // that count, see trial.Result
	bad            map[result]int
	longestOverlap time.Duration
	// notLinearizable counts some of the runs with an overlap.
	notLinearizable int
	// fenced and cutShort count the runs with that cost, and gaveUp those that were cut short without a fault.
	fenced, cutShort, gaveUp int
	// leftOut counts the groups and cases that were bad without their fault. addedNothing counts those of them that
	// were run, and were no worse with it.
	leftOut, addedNothing int
}

type triedCase struct {
	tally

	name   string
	group  int
	moment moment.Moment
	// drawn says that it stands for all drawn cases of a form.
	drawn bool
	// origin is the column that has the case. Only a control can come from another one.
	origin    string
	isControl bool
	// punctualOverlap is the longest of its runs in which nobody was late.
	punctualOverlap time.Duration
}

type witness struct {
	cases.Case
	*trial.Result

	origin string
	group  int
	seed   uint64
	// punctual says that its case and seed have the result with punctual waiters too.
	punctual bool
	// workload is that of its counterexample.
	workload string
}

// fullName is what "picklock list" takes after Prefix.
func (w witness) fullName() string { return w.origin + "/" + w.Name }

// mostWitnesses leaves others to try if the simplest run does not repeat.
const mostWitnesses = 5

func newCell(l lock, fault string) *cell {
	return &cell{
		lock: l, fault: fault, tried: map[string]*triedCase{}, witnesses: map[result][]witness{},
		saved: map[result]counterexample{}, samples: map[symptom]witness{}, explained: map[symptom]bool{},
	}
}

func (c *cell) record(group int, of cases.Case) *triedCase {
	if c.tried[of.Name] == nil {
		c.tried[of.Name] = &triedCase{name: of.Name, group: group, moment: of.Moment, origin: c.fault}
	}
	return c.tried[of.Name]
}

func (c *cell) recordDrawn(name string) *triedCase {
	tried := c.record(len(c.groups), cases.Case{Name: name})
	tried.drawn = true
	return tried
}

func (c *cell) recordControl(b badControl) *triedCase {
	tried := c.record(len(c.groups)+1, cases.Case{Name: b.origin + "/" + b.Name})
	tried.origin, tried.isControl = b.origin, true
	return tried
}

func (c *cell) leaveOut(tried *triedCase) {
	c.leftOut++
	tried.leftOut++
}

func (c *cell) add(tried *triedCase, of cases.Case, seed uint64, r *trial.Result) {
	c.count(r)
	tried.count(r)
	w := witness{Case: of, Result: r, origin: tried.origin, group: tried.group, seed: seed}
	c.noteOverlap(tried, w)
	for _, shown := range resultsToShow(r) {
		c.sample(shown, w)
		all := append(slices.Clone(c.witnesses[shown]), w)
		slices.SortFunc(all, func(a, b witness) int {
			if shown == resultOverlap && a.NotLinearizable != b.NotLinearizable {
				return ahead(a.NotLinearizable)
			}
			return simplerFirst(a, b)
		})
		c.witnesses[shown] = all[:min(len(all), mostWitnesses)]
	}
}

func simplerFirst(a, b witness) int {
	return cmp.Or(a.Faults-b.Faults, a.group-b.group, a.Events-b.Events, cmp.Compare(a.seed, b.seed),
		cmp.Compare(a.Name, b.Name))
}

// ahead is the result of a comparison whose first or second item comes first.
func ahead(first bool) int {
	if first {
		return -1
	}
	return 1
}

func (t *tally) count(r *trial.Result) {
	if r.Counts {
		t.runs++
		t.longestOverlap = max(t.longestOverlap, r.LongestOverlap)
		t.countCost(r)
		if r.NotLinearizable {
			t.notLinearizable++
		}
	}
	for _, bad := range badResultsOf(r) {
		if t.bad == nil {
			t.bad = map[result]int{}
		}
		t.bad[bad]++
	}
}

func (t *tally) countCost(r *trial.Result) {
	if r.Fenced && !slices.Contains(r.Anomalies, anomaly.Refused) {
		t.fenced++
	}
	if r.CutShort {
		t.cutShort++
	}
	if givesUp(r) {
		t.gaveUp++
	}
}

func givesUp(r *trial.Result) bool { return r.Counts && r.CutShort && r.Faults == 0 }

// resultsToShow are those for which a run can be a witness.
func resultsToShow(r *trial.Result) []result {
	if givesUp(r) {
		return append(badResultsOf(r), resultGivesUp)
	}
	return badResultsOf(r)
}

func badResultsOf(r *trial.Result) (all []result) {
	if r.Failure != "" {
		all = append(all, resultFailed)
	}
	for _, kind := range r.Anomalies {
		if r.Counts {
			all = append(all, resultOf(kind))
		}
	}
	return all
}

func resultOf(kind anomaly.Kind) result {
	return anomalyResults[slices.IndexFunc(anomalyResults, func(r result) bool { return r.kind == kind })]
}

// results is the verdict: whatever went wrong, or else whether anything was tested and what safety has cost.
func (t *tally) results() (all []result) {
	for _, r := range badResults {
		if t.bad[r] > 0 {
			all = append(all, r)
		}
	}
	switch {
	case all != nil:
		return all
	case t.runs == 0:
		return []result{resultNotTested}
	case t.fenced > 0:
		return []result{resultFenced}
	case t.gaveUp > 0:
		return []result{resultGivesUp}
	}
	return []result{resultOK}
}

// results takes a nil cell too.
func (c *cell) results() []result {
	if c == nil {
		return []result{resultElsewhere}
	}
	if c.interrupted {
		return []result{resultInterrupted}
	}
	if c.failsPlainly && c.bad == nil && c.runs+c.addedNothing > 0 {
		return []result{resultNoWorse}
	}
	return c.tally.results()
}

func (c *cell) survived() bool { return slices.Contains(goodResults, c.results()[0]) }
func (c *cell) broken() bool   { return c.results()[0].kind != "" }

// cases lists what was tried, in the order of the column's file.
func (c *cell) cases() []*triedCase {
	return slices.SortedFunc(maps.Values(c.tried), func(a, b *triedCase) int {
		return cmp.Or(a.group-b.group, moment.Compare(a.moment, b.moment), cmp.Compare(a.name, b.name))
	})
}

func (c *cell) drawnRuns() (runs int) {
	for _, tried := range c.cases() {
		if tried.drawn {
			runs += tried.runs
		}
	}
	return runs
}
