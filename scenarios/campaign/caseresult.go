package campaign

import "slices"

// CaseResult is the result of an enumerated case in its first seed. Later seeds repeat it with other timing.
type CaseResult struct {
	// Step and Disturbance identify the case across edits of the program.
	Step, Disturbance string
	// Passed says that the disturbance met its step and violated nothing.
	Passed bool
	// Defect is nil unless the case failed and the campaign names its defects.
	Defect *Defect
}

// noteCase keeps the result of a block that is one enumerated case. The tally has only the first seed of each defect.
func (row *rowRun) noteCase(place int, t *Tally) {
	if t.Ran != 1 || row.order.cases == 0 || row.Seeds.At(place) > row.order.cases {
		return
	}
	result := CaseResult{Passed: len(t.Cases) == 1 && t.Cases[0].Reached > 0 && t.Cases[0].Violated == 0}
	canRegress := func(d Defect) bool { return d.Property != Leaks }
	if i := slices.IndexFunc(t.Defects, canRegress); i >= 0 {
		result = CaseResult{Defect: new(t.Defects[i])}
	}
	if row.FirstPass == nil {
		row.FirstPass = map[uint64]CaseResult{}
	}
	row.FirstPass[row.Seeds.At(place)] = result
}

// CaseResults lists the enumerated cases that have run, except those at a source line. Results can be compared only
// within one edition, which is 0 if the row has no such cases. complete says that all default seeds have a result.
func (row *Row) CaseResults() (results []CaseResult, edition int, complete bool) {
	e := row.enumeration()
	if e == nil || e.Edition == 0 {
		return nil, 0, false
	}
	complete = e.Failure == "" || row.Crashes.Seeds > 0
	identities := e.Identities()
	for seed := range row.DefaultSeeds().All() {
		_, ran := row.FirstPass[seed]
		complete = complete && (ran || seed > uint64(len(identities)))
	}
	for i, id := range identities {
		result, ran := row.FirstPass[uint64(i+1)]
		if ran && id.Step != "" {
			result.Step, result.Disturbance = id.Step, id.Disturbance
			results = append(results, result)
		}
	}
	return results, e.Edition, complete && row.Failures.Seeds+row.Unsupported.Seeds+row.CutShort.Seeds == 0
}
