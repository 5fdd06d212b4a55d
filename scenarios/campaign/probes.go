package campaign

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Warning is a defect outside the lock's declared guarantees, with the first seed that showed it.
type Warning struct {
	Name scenarios.Warning
	Row  *Row
	Remark
}

func (w Warning) String() string { return fmt.Sprintf("warning %s: %s", w.Name, w.Text) }

// KindWarning is the kind of reason that reports a Warning.
const KindWarning Kind = "warning"

func (j *judging) warning() {
	for _, w := range Warnings([]*Row{j.row}) {
		if r := j.add(AsExpected, KindWarning, one(w.Seed), "%s", w); j.row.Fails(w.Name) {
			r.Conclusion, r.Defects = Violation, []string{string(w.Name)}
		}
	}
}

// Warnings lists the warnings of a campaign, each once for a lock.
func Warnings(rows []*Row) []Warning {
	var all []Warning
	for _, row := range rows {
		for _, name := range scenarios.Warnings() {
			remarks := row.Showing(name)
			known := func(w Warning) bool { return w.Name == name && w.Row.Implementation == row.Implementation }
			if len(remarks.First) > 0 && !slices.ContainsFunc(all, known) {
				all = append(all, Warning{Name: name, Row: row, Remark: remarks.First[0]})
			}
		}
	}
	return all
}

// Fails reports whether a warning is a violation in this row.
func (row *Row) Fails(name scenarios.Warning) bool {
	strict := row.Strict && name == row.Scenario.Warning || slices.Contains(row.StrictWarnings, name)
	return strict && !row.Accepts(string(name))
}

// Warned are the seeds that showed a warning.
type Warned struct {
	Name scenarios.Warning `json:"name"`
	Remarks
	// WithoutFault is the lowest seed in which its counterexample needs no fault; zero if there is none.
	WithoutFault Remark `json:"without_fault,omitzero"`
	// Errors has the first seed of each error that the warning is about. Only the first few are kept.
	Errors []WarnedError `json:"errors,omitempty"`
}

// WarnedError is a warning about one error of a job, see runner.Outcome.WarnedErrors.
type WarnedError struct {
	Error string `json:"error"`
	Remark
}

// Showing returns the seeds of the row that showed a warning.
func (row *Row) Showing(name scenarios.Warning) Remarks {
	if name == row.Scenario.Warning {
		return row.Warned
	}
	if i, found := row.findWarning(name); found {
		return row.Warnings[i].Remarks
	}
	return Remarks{}
}

func (t *Tally) findWarning(name scenarios.Warning) (int, bool) {
	return slices.BinarySearchFunc(t.Warnings, name, func(w Warned, name scenarios.Warning) int {
		return cmp.Compare(w.Name, name)
	})
}

func (t *Tally) warn(next Warned) {
	i, found := t.findWarning(next.Name)
	if !found {
		t.Warnings = slices.Insert(t.Warnings, i, Warned{Name: next.Name})
	}
	w := &t.Warnings[i]
	w.join(next.Remarks)
	for _, e := range next.Errors {
		same := func(known WarnedError) bool { return known.Error == e.Error }
		if len(w.Errors) < mostTexts && !slices.ContainsFunc(w.Errors, same) {
			w.Errors = append(w.Errors, e)
		}
	}
	if seed := next.WithoutFault.Seed; seed != 0 && (w.WithoutFault.Seed == 0 || seed < w.WithoutFault.Seed) {
		w.WithoutFault = next.WithoutFault
	}
}

// warnedIn is a warning of one run. What it needs is found as for a defect.
func warnedIn(seed uint64, outcome *runner.Outcome, name scenarios.Warning) Warned {
	w := Warned{Name: name, Remarks: remark(seed, outcome.Warnings[name])}
	if e := outcome.WarnedErrors[name]; e != "" {
		w.Errors = []WarnedError{{e, w.First[0]}}
	}
	if incident, has := outcome.Incidents[name]; has && outcome.Timeline != nil {
		var d Defect
		if d.setNeeds(failedRun{outcome.Timeline.History, outcome.Plan, nil}, incident); d.Needs == accepted.NeedsNoFault {
			w.WithoutFault = w.First[0]
		}
	}
	return w
}
