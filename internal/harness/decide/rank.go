package decide

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/repair"
)

// rank sorts defects: those that occur and are not accepted come first, the worst at the top. Which seeds show a defect
// depends on the suite, so their number only breaks ties.
func rank(all []Defect) {
	place := func(d Defect) int { return slices.Index([]Status{Waived, Gone, Accepted}, d.Status) }
	slices.SortStableFunc(all, func(a, b Defect) int {
		return cmp.Or(place(a)-place(b), a.Severity.Compare(b.Severity), b.Seeds-a.Seeds, cmp.Compare(a.Name, b.Name))
	})
}

// Rank sorts the defects of a result again, after their levels have changed.
func Rank(all []Defect) { rank(all) }

// escalate describes a defect of one lock by the run with the worst effect, unless another defect already reports that.
// A run has only one name, so a broken invariant could otherwise hide behind a lock that was kept too long.
func escalate(all []Defect) {
	for i := range all {
		d := &all[i]
		for _, x := range d.runs {
			whole := x.Severity.OfRun()
			reported := slices.ContainsFunc(all, func(other Defect) bool {
				return (other.Shows() || x.row.FailOn == "") && other.Severity.Compare(whole) <= 0
			})
			if !reported && whole.Compare(d.Severity) < 0 && whole.Level() != d.Severity.Level() {
				seeds, needs := d.Seeds, d.Needs
				d.Defect, d.Row = x.Defect, x.row
				d.Severity, d.Seeds, d.Needs, d.Variants = whole, seeds, needs, nil
			}
		}
	}
}

// group puts each open defect of one lock under the one whose repair removes it. That one gets the worse severity.
func group(all []Defect) {
	rank(all)
	var open []repair.Defect
	for _, d := range all {
		if d.Open() { // these come first, so the indices are those of all
			open = append(open, d.runs.forRepair(d.Name))
		}
	}
	for i, j := range repair.Group(open) {
		d, head := &all[i], &all[j]
		if d.Name == head.Name && d.Part == head.Part || d.Fails() && !head.Fails() {
			continue
		}
		if d.Under, d.UnderPart = head.Name, head.Part; d.Severity.Compare(head.Severity) < 0 {
			head.Severity, head.Own = d.Severity, cmp.Or(head.Own, head.Severity)
		}
	}
}
