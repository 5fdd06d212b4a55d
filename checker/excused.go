package checker

import (
	"slices"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// ExcusedOverlap is an overlap that a Limitation covers, described as if it were a violation.
type ExcusedOverlap struct {
	Limitation Limitation
	Overlap    Violation
}

// excuses counts the excused overlaps of one property, and keeps the first of each limitation.
type excuses struct {
	count int
	first []excusedBy
}

type excusedBy struct {
	row      *exemption
	describe func(*findings)
}

func (x *excuses) add(row *exemption, describe func(*findings)) {
	if x.count++; !slices.ContainsFunc(x.first, func(e excusedBy) bool { return e.row == row }) {
		x.first = append(x.first, excusedBy{row, describe})
	}
}

// or counts the excused overlaps in the place of a sentence that says there were none.
func (x excuses) or(none string) string {
	if x.count == 0 {
		return none
	}
	return quantity.Plural(x.count, "overlap") + " excused after a fault"
}

// withExcuses adds excused overlaps to a verdict.
func (tl *Timeline) withExcuses(v Verdict, x excuses) Verdict {
	for _, e := range x.first {
		f := findings{tl: tl, cap: 1}
		e.describe(&f)
		v.ExcusedOverlaps = append(v.ExcusedOverlaps, ExcusedOverlap{e.row.Limitation, f.violations[0]})
	}
	if v.Exempted = x.count; x.count > 0 {
		v.Limit = x.first[0].row.Text
	}
	return v
}
