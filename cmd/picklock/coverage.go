package main

import (
	"fmt"
	"io"
	"slices"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// writeCoverage says what the applications of --in did, and what a pass did not check. Unless verbose, it only counts
// what was checked: the steps, and the runs of an invariant.
func writeCoverage(in *source.LockSource, out io.Writer, rows []*campaign.Row, decided decide.Result, verbose bool) {
	describe := summary.Invariant
	if verbose {
		describe = summary.Coverage
	}
	for _, lock := range in.Described() {
		own := decide.Of(rows, lock.Name)
		failsIt := func(d decide.Defect) bool { return d.Shows() && d.Row.Implementation == lock.Name }
		lines := summary.LockErrors(own)
		for _, a := range summary.Applications(own) {
			if lines = summary.Calls(&a, own, verbose); !verbose && slices.ContainsFunc(decided.Defects, failsIt) {
				lines = summary.CallErrors(&a, own, verbose)
			}
		}
		if campaign.Conclude(own) == campaign.AsExpected {
			lines = slices.Concat(lines, summary.Steps(own, decided.GapsOf(lock.Name)), describe(own))
			if lock.RacesUnchecked {
				lines = append(lines, summary.RacesUnchecked+"; set GOFLAGS=-race for that")
			}
		}
		if len(lines) == 0 {
			continue
		}
		fmt.Fprintf(out, "\n%s:\n", visible.Line(lock.Name))
		for _, line := range lines {
			cli.WriteLine(out, "  ", line)
		}
	}
}

// listsWarnings reports whether the warnings get their own list. Those of many built-in locks stay with their rows.
func (r *reporter) listsWarnings(decided decide.Result) bool {
	return decided.Complete && (r.in.Pkg != nil || r.verbose || len(lockNames(decided.Rows)) == 1)
}

// lockNames lists the locks of some rows, sorted.
func lockNames(rows []*campaign.Row) (names []string) {
	for _, row := range rows {
		names = append(names, row.Implementation)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// writeCampaignGaps prints the gaps that belong to no lock.
func writeCampaignGaps(out io.Writer, decided decide.Result) {
	for _, g := range decided.Gaps {
		if g.Lock == "" {
			cli.WriteLine(out, "", g.Text)
		}
	}
}
