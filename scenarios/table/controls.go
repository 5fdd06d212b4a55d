package table

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/scenarios/table/cases"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// A control is a case without its fault. If it is bad, the fault is not to blame, but the lock still is. So the control
// counts for the column that is about its workload.

// badControl is a run of a control that had an anomaly.
type badControl struct {
	*cases.Control

	result *trial.Result
	seed   uint64
	// origin is the column whose case it is the control of.
	origin string
}

// noteControl keeps a control if it is bad. It reports whether the cases with the fault can still say something. They
// cannot if the workload itself breaks the lock, as long work does.
func (c *Cell) noteControl(control *cases.Control, seed uint64, r *trial.Result) (canCompare bool) {
	if r.Anomalies == nil {
		return true
	}
	c.badControls = append(c.badControls, badControl{control, r, seed, c.Fault})
	return control.Column == cases.PlainContention
}

// addBeyond counts what a run has beyond its control. If the control is bad and the fault has added nothing, the run is
// left out. The fault of expiry-race only sets the stage for its workload, so a lock that also races for a free lock
// keeps that result.
func (c *Cell) addBeyond(tried *TriedCase, of cases.Case, seed uint64, r, control *trial.Result) {
	r.Cost = r.Beyond(control.Cost)
	if control.Anomalies == nil || c.Fault == cases.ExpiryRace {
		c.add(tried, of, seed, r)
		return
	}
	overlapsAnyway := slices.Contains(control.Anomalies, anomaly.Overlap)
	r.Anomalies = slices.DeleteFunc(r.Anomalies, func(kind anomaly.Kind) bool {
		return slices.Contains(control.Anomalies, kind) || overlapsAnyway && kind == anomaly.StaleWrite
	})
	if overlapsAnyway {
		r.NotLinearizable, r.LongestOverlap = false, 0
	}
	if BadResultsOf(r) != nil {
		c.add(tried, of, seed, r)
		return
	}
	c.leaveOut(tried)
	if r.Counts {
		c.addedNothing++
	}
}

// creditControls gives the bad controls of a row to their columns, once all its searches have ended. Until then they
// would end a search at a point that depends on the order of the runs.
func (s *schedule) creditControls(r Row) {
	for _, c := range r.Applicable() {
		c.pending++ // a repeated run may have been made already, and end at once
	}
	for _, c := range s.table.creditControls(r) {
		c.finished = false
		s.repeatWitnesses(c)
	}
	for _, c := range r.Applicable() {
		c.pending--
	}
}

func (t *Table) creditControls(r Row) (changed []*Cell) {
	var all []badControl
	for _, c := range r.Applicable() {
		all = append(all, c.badControls...)
	}
	slices.SortFunc(all, func(a, b badControl) int {
		return cmp.Or(a.result.Events-b.result.Events, cmp.Compare(a.seed, b.seed), cmp.Compare(a.origin, b.origin),
			cmp.Compare(a.Name, b.Name))
	})
	failsPlainly := slices.ContainsFunc(all, func(b badControl) bool { return b.Column == cases.PlainContention })
	for i, c := range r.Cells {
		if c == nil || c.Interrupted || !t.Columns[i].BuiltIn {
			continue
		}
		if c.credit(all) {
			changed = append(changed, c)
		}
		all = slices.DeleteFunc(all, func(b badControl) bool { return b.Column == c.Fault })
		failsPlainly = failsPlainly || c.Fault == cases.PlainContention && c.Broken()
	}
	sampled := map[Symptom]bool{}
	for _, c := range r.Applicable() {
		c.FailsPlainly = failsPlainly
		c.sampleControls(all, sampled)
		if c.sampledControls > 0 && !slices.Contains(changed, c) {
			changed = append(changed, c)
		}
	}
	return changed
}

// sampleControls takes the cell's own among the controls whose column the table lacks. They change no result, but the
// first with each symptom in a row is explained, so that the lock gets that flaw and a counterexample.
func (c *Cell) sampleControls(all []badControl, sampled map[Symptom]bool) {
	for _, b := range all {
		w := Witness{Case: b.Case, Result: b.result, origin: b.origin, Seed: b.seed, Workload: b.Column}
		if b.Column == cases.PlainContention {
			w.Workload = PlainContention
		}
		isSample := false
		for _, r := range BadResultsOf(b.result) {
			s := SymptomOf(r, b.result)
			s.workload = w.Workload
			if b.origin == c.Fault && s.text != "" && !sampled[s] {
				c.Samples[s], sampled[s], isSample = w, true, true
			}
		}
		if isSample {
			c.sampledControls++
		}
	}
}

// credit adds the controls that belong to the cell and have a result that it lacks. Most are its own cases anyway.
func (c *Cell) credit(all []badControl) (changed bool) {
	for _, b := range all {
		isNew := func(r Result) bool { return c.Bad[r] == 0 }
		adds := slices.ContainsFunc(BadResultsOf(b.result), isNew) || b.result.NotLinearizable && c.NotLinearizable == 0
		if b.Column == c.Fault && adds {
			c.add(c.recordControl(b), b.Case, b.seed, b.result)
			changed = true
		}
	}
	return changed
}
