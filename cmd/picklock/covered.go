package main

import (
	"fmt"
	"io"
	"iter"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/internal/harness/covered"
	"github.com/picklock-dev/picklock/internal/visible"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// passingLocks yields the locks of --in whose rows have all passed, with those rows.
func (in *lockSource) passingLocks(rows []*campaign.Row) iter.Seq2[campaign.Description, []*campaign.Row] {
	return func(yield func(campaign.Description, []*campaign.Row) bool) {
		if in.pkg == nil {
			return
		}
		for _, lock := range in.pkg.Locks {
			own := slices.DeleteFunc(slices.Clone(rows), func(row *campaign.Row) bool {
				return row.Implementation != lock.Name
			})
			if campaign.Conclude(own) == campaign.AsExpected && !yield(lock, own) {
				return
			}
		}
	}
}

// checkDeclarations makes a pass unknown if the lock renews without declaring it, as picklock.Test does.
func (in *lockSource) checkDeclarations(rows []*campaign.Row) {
	for lock, own := range in.passingLocks(rows) {
		if err := covered.CheckRenewal(new(testing.T), in.locks, lock); err != nil {
			j := &own[0].Judgement
			reason := campaign.Reason{Conclusion: campaign.Inconclusive, Kind: campaign.KindUntested, Text: err.Error()}
			j.Conclusion, j.Reasons = reason.Conclusion, slices.Insert(j.Reasons, 0, reason)
		}
	}
}

// writeCoverage says what the passes of --in did and did not check.
func (in *lockSource) writeCoverage(out io.Writer, rows []*campaign.Row) {
	for lock, own := range in.passingLocks(rows) {
		fmt.Fprintf(out, "\n%s:\n", visible.Line(lock.Name))
		for _, line := range covered.Lines(own) {
			writeLine(out, "  ", line)
		}
	}
}
