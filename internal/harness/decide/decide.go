// Package decide turns the rows of a campaign into its result, for picklock.Test and the command alike.
package decide

import (
	"cmp"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/internal/explain/passing"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Options are all that differs between the entry points.
type Options struct {
	// Locks are the user-supplied ones. Each passes only if it has declared what it does.
	Locks []campaign.Description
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
	// Complete says that no row was interrupted.
	Complete bool
	// Crash is the first seed that cost a worker, and Catch the row of the first that ended a search; nil if none did.
	Crash *artifact.Crash
	Catch *campaign.Row
	// Problems are the reasons against a pass, in the order of the rows.
	Problems []Problem
	// Defects are those that fail a lock, the worst first, and then the waived and the accepted ones.
	Defects []Defect
	// Warnings are those that fail nothing and have a counterexample.
	Warnings []Defect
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

// Rows decides the result. If a lock passes only because a check was switched off, its first row is given that
// as a reason. So is a row for an accepted defect that is gone, or does not fit its entry.
func Rows(t *testing.T, rows []*campaign.Row, o Options) Result {
	defects := o.defects(rows)
	if !o.Partial {
		o.requireEvidence(rows)
	}
	r := o.sum(rows)
	for _, lock := range o.Locks {
		own := Of(rows, lock.Name)
		if r.Catch != nil || o.sum(own).Conclusion != campaign.AsExpected {
			continue
		}
		if err := cmp.Or(checkDraft(lock), checkRenewal(t, own[0].Locks, lock), checkCleanUp(own, lock)); err != nil {
			object(own[0], campaign.Reason{Conclusion: campaign.Inconclusive, Kind: campaign.KindUntested, Text: err.Error()})
			r = o.sum(rows)
		}
	}
	if r.Conclusion, r.Defects = max(r.Conclusion, o.Besides), defects; !o.Partial {
		r.Gaps, r.Warnings = o.gaps(rows), incidents(rows)
	}
	if !o.Partial && r.Conclusion == campaign.AsExpected {
		r.Unrecorded = o.unrecorded(rows)
	}
	return r
}

// object gives a row a reason against a pass, unless an earlier decision has.
func object(row *campaign.Row, reason campaign.Reason) {
	j := &row.Judgement
	if slices.ContainsFunc(j.Reasons, func(r campaign.Reason) bool { return r.Text == reason.Text }) {
		return
	}
	i := 0
	for i < len(j.Reasons) && j.Reasons[i].Conclusion > reason.Conclusion {
		i++
	}
	j.Conclusion, j.Reasons = max(j.Conclusion, reason.Conclusion), slices.Insert(j.Reasons, i, reason)
}

// Of returns the rows of one lock.
func Of(rows []*campaign.Row, lock string) []*campaign.Row {
	return where(rows, func(row *campaign.Row) bool { return row.Implementation == lock })
}

func (o Options) sum(rows []*campaign.Row) Result {
	r := Result{Complete: true, Crash: artifact.FirstCrash(rows), Catch: campaign.FirstCatch(rows)}
	var counted []*campaign.Row
	for _, row := range rows {
		conclusion := campaign.AsExpected
		for _, reason := range o.problems(row) {
			r.Problems = append(r.Problems, Problem{row, reason})
			conclusion = max(conclusion, reason.Conclusion)
		}
		if row.Interrupted {
			r.Complete, conclusion = false, max(conclusion, campaign.Inconclusive)
		}
		counted = append(counted, &campaign.Row{Judgement: campaign.Judgement{Conclusion: conclusion}})
	}
	if r.Conclusion = campaign.Conclude(counted); r.Catch != nil {
		r.Conclusion = campaign.Violation // the search ended there, so the other rows are partial
	}
	return r
}
