package exclusion

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Excused counts the excused overlaps of one property, and keeps the first of each limitation.
type Excused struct {
	Count int
	first []excusedBy
}

type excusedBy struct {
	row      *Exemption
	describe func(*findings.List)
}

// Add counts an overlap. describe adds it to a list as a violation, and is called only for the first of a limitation.
func (x *Excused) Add(row *Exemption, describe func(*findings.List)) {
	if x.Count++; !slices.ContainsFunc(x.first, func(e excusedBy) bool { return e.row == row }) {
		x.first = append(x.first, excusedBy{row, describe})
	}
}

// Or counts the excused overlaps in the place of a sentence that says there were none.
func (x Excused) Or(none string) string {
	if x.Count == 0 {
		return none
	}
	return quantity.Plural(x.Count, "overlap") + " excused after a fault"
}

// WithExcuses adds excused overlaps to a verdict.
func WithExcuses(tl *timeline.Timeline, v findings.Verdict, x Excused) findings.Verdict {
	for _, e := range x.first {
		f := findings.List{Timeline: tl, Limit: 1}
		e.describe(&f)
		v.ExcusedOverlaps = append(v.ExcusedOverlaps,
			findings.ExcusedOverlap{Limitation: e.row.Limitation, Overlap: f.Violations[0]})
	}
	if v.Exempted = x.Count; x.Count > 0 {
		v.Limit = x.first[0].row.Text
	}
	return v
}

// ExcusedOverlaps counts the overlaps of holds that begin in an excused time.
func ExcusedOverlaps(tl *timeline.Timeline) (all Excused) {
	for _, log := range tl.Locks {
		if log.Excuses == nil {
			continue
		}
		for next, open := range Conflicts(tl, log.Holds) {
			rivals := open.RivalsOf(next)
			if row := excuseAt(log, append(rivals, next), next.Start); row != nil {
				end := open.conflictEnd(next)
				all.Add(row, func(f *findings.List) { describeConflict(tl, log, next, rivals, end, f) })
			}
		}
	}
	return all
}

// excuseAt finds the first excuse that one of some holds has at an instant; nil if none has any.
func excuseAt(log *timeline.Lock, holders []*timeline.Claim, at timeline.Instant) *Exemption {
	for _, c := range holders {
		for _, w := range log.Excuses[c.Hold].Windows {
			if w.From.Before(at) && !w.To.Before(at) {
				return &exemptions[slices.IndexFunc(exemptions, func(x Exemption) bool { return x.Name == w.Limitation })]
			}
		}
	}
	return nil
}
