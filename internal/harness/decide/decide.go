// Package decide turns the rows of a campaign into a verdict. It is a pure function of its input: it starts no
// simulation, and changes no row that it is given.
package decide

import (
	"slices"

	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/campaign/passing"
)

// Options are what a decision needs to know beside the rows.
type Options struct {
	// Locks are the user-supplied ones. Each passes only if it has declared what it does.
	Locks []campaign.Description
	// LongHolds has, by its name, what each lock did in one long hold. NeedsLongHold says for which locks.
	LongHolds map[string]LongHold
	// Extra are the rows with the further seeds of a budget.
	Extra []*campaign.Row
	// Tolerate lists the kinds of reasons that do not keep a row from passing.
	Tolerate []campaign.Kind
	// Besides is the conclusion about what has no row, such as regression cases.
	Besides campaign.Conclusion
	// Partial says that more rows are to come, so that no count of an accepted defect is final.
	Partial bool
	// OwnSeeds says that the user chose the seeds. Otherwise a pass needs all the default ones, and a fault in some row.
	OwnSeeds bool
	// Records list the enumerated cases that must pass, whichever defects are accepted.
	Records passing.Records
	// PlainBuild says that the Go code under test is not instrumented.
	PlainBuild bool
}

// Result is what a campaign comes to. It is a pass if its conclusion is AsExpected.
type Result struct {
	Conclusion campaign.Conclusion
	// Rows are copies of the campaign's rows and the extra ones, with their final judgements. All other fields point to
	// these.
	Rows []*campaign.Row
	// Complete says that no row was interrupted.
	Complete bool
	// Crash is the first seed that cost a worker, and Catch the row of the first that ended a search; nil if none did.
	Crash *artifact.Crash
	Catch *campaign.Row
	// Problems are the reasons against a pass, in the order of the rows.
	Problems []Problem
	// Defects are those that fail a lock, the worst first, and then the waived and the accepted ones.
	Defects []Defect
	// Warnings are those that fail nothing, the strongest first.
	Warnings []Warning
	// Gaps are what was not checked. They are not known while the result is partial.
	Gaps []Gap
	// Unrecorded is known only for a pass.
	Unrecorded []Unrecorded
}

// Problem is a reason for which a row does not pass.
type Problem struct {
	Row *campaign.Row
	campaign.Reason
}

// Rows decides the result. The campaign has compared each row with its scenario. This adds what only all rows
// together can show, such as an accepted defect that is gone, or a pass that checked nothing.
func Rows(rows []*campaign.Row, o Options) Result {
	planned := o.copies(rows)
	rows = slices.Concat(planned, asFarAsTheyRan(o.copies(o.Extra)))
	defects := o.defects(rows)
	if !o.Partial {
		o.requireOwnFaults(planned)
		o.requireEvidence(rows)
	}
	o.requireDeclarations(rows)

	r := sum(rows)
	r.Conclusion, r.Defects = max(r.Conclusion, o.Besides), defects
	if !o.Partial {
		r.Gaps, r.Warnings = o.gaps(rows), warnings(rows)
	}
	if !o.Partial && r.Conclusion == campaign.AsExpected {
		r.Unrecorded = o.unrecorded(rows)
	}
	return r
}

// RowsPass reports whether the result is a pass, apart from what has no row.
func (r *Result) RowsPass() bool { return sum(r.Rows).Conclusion == campaign.AsExpected }

// Join combines the results of different locks.
func Join(a, b Result) Result {
	r := sum(slices.Concat(a.Rows, b.Rows))
	r.Conclusion = max(a.Conclusion, b.Conclusion)
	r.Defects, r.Warnings = slices.Concat(a.Defects, b.Defects), slices.Concat(a.Warnings, b.Warnings)
	r.Gaps, r.Unrecorded = slices.Concat(a.Gaps, b.Gaps), slices.Concat(a.Unrecorded, b.Unrecorded)
	rank(r.Defects)
	rankWarnings(r.Warnings)
	return r
}

// Of returns the rows of one lock.
func Of(rows []*campaign.Row, lock string) []*campaign.Row {
	return where(rows, func(row *campaign.Row) bool { return row.Implementation == lock })
}

// sum collects the judgements that the rows have.
func sum(rows []*campaign.Row) Result {
	r := Result{Rows: rows, Complete: true, Crash: artifact.FirstCrash(rows), Catch: campaign.FirstCatch(rows)}
	r.Conclusion = campaign.Conclude(rows)
	for _, row := range rows {
		for _, reason := range problems(row) {
			r.Problems = append(r.Problems, Problem{row, reason})
		}
		if row.Interrupted {
			r.Complete, r.Conclusion = false, max(r.Conclusion, campaign.Inconclusive)
		}
	}
	if r.Catch != nil {
		r.Conclusion = campaign.Violation // the search ended there, so the other rows are partial
	}
	return r
}
