package compare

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
func (c *cell) noteControl(control *cases.Control, seed uint64, r *trial.Result) (canCompare bool) {
	if r.Anomalies == nil {
		return true
	}
	c.badControls = append(c.badControls, badControl{control, r, seed, c.fault})
	return control.Column == cases.PlainContention
}

// addBeyond counts what a run has beyond its control. If the control is bad and the fault has added nothing, the run is
// left out. The fault of expiry-race only sets the stage for its workload, so a lock that also races for a free lock
// keeps that result.
func (c *cell) addBeyond(tried *triedCase, of cases.Case, seed uint64, r, control *trial.Result) {
	r.Cost = r.Beyond(control.Cost)
	if control.Anomalies == nil || c.fault == cases.ExpiryRace {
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
	if badResultsOf(r) != nil {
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
func (s *schedule) creditControls(r row) {
	for _, c := range r.applicable() {
		c.pending++ // a repeated run may have been made already, and end at once
	}
	for _, c := range s.table.creditControls(r) {
		c.finished = false
		s.repeatWitnesses(c)
	}
	for _, c := range r.applicable() {
		c.pending--
	}
}

func (t *table) creditControls(r row) (changed []*cell) {
	var all []badControl
	for _, c := range r.applicable() {
		all = append(all, c.badControls...)
	}
	slices.SortFunc(all, func(a, b badControl) int {
		return cmp.Or(a.result.Events-b.result.Events, cmp.Compare(a.seed, b.seed), cmp.Compare(a.origin, b.origin),
			cmp.Compare(a.Name, b.Name))
	})
	failsPlainly := slices.ContainsFunc(all, func(b badControl) bool { return b.Column == cases.PlainContention })
	for i, c := range r.cells {
		if c == nil || c.interrupted || !t.columns[i].BuiltIn {
			continue
		}
		if c.credit(all) {
			changed = append(changed, c)
		}
		all = slices.DeleteFunc(all, func(b badControl) bool { return b.Column == c.fault })
		failsPlainly = failsPlainly || c.fault == cases.PlainContention && c.broken()
	}
	sampled := map[symptom]bool{}
	for _, c := range r.applicable() {
		c.failsPlainly = failsPlainly
		c.sampleControls(all, sampled)
		if c.sampledControls > 0 && !slices.Contains(changed, c) {
			changed = append(changed, c)
		}
	}
	return changed
}

// sampleControls takes the cell's own among the controls whose column the table lacks. They change no result, but the
// first with each symptom in a row is explained, so that the lock gets that flaw and a counterexample.
func (c *cell) sampleControls(all []badControl, sampled map[symptom]bool) {
	for _, b := range all {
		w := witness{Case: b.Case, Result: b.result, origin: b.origin, seed: b.seed, workload: b.Column}
		if b.Column == cases.PlainContention {
			w.workload = plainContention
		}
		isSample := false
		for _, r := range badResultsOf(b.result) {
			s := symptomOf(r, b.result)
			s.workload = w.workload
			if b.origin == c.fault && s.text != "" && !sampled[s] {
				c.samples[s], sampled[s], isSample = w, true, true
			}
		}
		if isSample {
			c.sampledControls++
		}
	}
}

// credit adds the controls that belong to the cell and have a result that it lacks. Most are its own cases anyway.
func (c *cell) credit(all []badControl) (changed bool) {
	for _, b := range all {
		isNew := func(r result) bool { return c.bad[r] == 0 }
		adds := slices.ContainsFunc(badResultsOf(b.result), isNew) || b.result.NotLinearizable && c.notLinearizable == 0
		if b.Column == c.fault && adds {
			c.add(c.recordControl(b), b.Case, b.seed, b.result)
			changed = true
		}
	}
	return changed
}
