package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/account"
	"github.com/picklock-dev/picklock/internal/harness/covered"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// writeCoverage says what the applications of --in did, and what a pass did not check. Unless verbose, it only counts
// what was checked: the steps, and the runs of an invariant.
func writeCoverage(in *source.LockSource, out io.Writer, rows []*campaign.Row, decided decide.Result, verbose bool) {
	describe := covered.Invariant
	if verbose {
		describe = covered.Lines
	}
	for _, lock := range in.Described() {
		own := decide.Of(rows, lock.Name)
		failsIt := func(d decide.Defect) bool { return d.Shows() && d.Row.Implementation == lock.Name }
		var lines []string
		for _, a := range account.Of(own) {
			if lines = account.Lines(&a, own, verbose); !verbose && slices.ContainsFunc(decided.Defects, failsIt) {
				lines = account.Errors(&a, own, verbose)
			}
		}
		if campaign.Conclude(own) == campaign.AsExpected {
			lines = slices.Concat(lines, covered.Account(own, decided.GapsOf(lock.Name)), describe(own))
		}
		if len(lines) == 0 {
			continue
		}
		fmt.Fprintf(out, "\n%s:\n", visible.Line(lock.Name))
		for _, line := range lines {
			cli.WriteLine(out, "  ", line)
		}
		if table := covered.Table(own); verbose && len(table) > 0 {
			fmt.Fprintf(out, "\n  %s\n", strings.Join(table, "\n  "))
		}
	}
}

// writeExcused counts the excused overlaps, and warns of those that a better lock avoids. Defects come first, so a
// terse result has only the count.
func (r *reporter) writeExcused(out io.Writer, rows []*campaign.Row, terse bool) {
	for _, line := range covered.Excused(rows) {
		cli.WriteLine(out, "", line)
	}
	warnings, several := decide.ShownOnRequest(rows), len(lockNames(rows)) > 1
	if terse || len(warnings) == 0 || several && r.in.Pkg == nil && !r.verbose {
		return
	}
	for _, w := range warnings {
		where := w.Row.Scenario.Name
		if several {
			where += ", " + w.Row.Implementation
		}
		cli.WriteLine(out, "  ", fmt.Sprintf("%s (%s)", w, where))
	}
	fmt.Fprintln(out, "  --strict NAME makes a warning a failure, with a counterexample and a fix")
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

// gapsOf gives the gaps the form of a result.
func gapsOf(rows []*campaign.Row, gaps []decide.Gap) (all []ci.Gap) {
	for _, g := range gaps {
		own := ci.Gap{Kind: string(g.Kind), Text: g.Text, Implementation: g.Lock, Blocking: g.Blocking}
		own.Properties = propertyNames(g.Properties)
		for _, row := range g.Rows {
			own.Rows = append(own.Rows, slices.Index(rows, row))
		}
		all = append(all, own)
	}
	return all
}

// checkedIn lists the properties that the rows have checked, for each lock of --in.
func checkedIn(in *source.LockSource, rows []*campaign.Row) (all []ci.Checked) {
	for _, lock := range in.Described() {
		if own := decide.Of(rows, lock.Name); len(own) > 0 {
			all = append(all, ci.Checked{Implementation: lock.Name, Properties: propertyNames(decide.GuaranteesOf(own).Checked)})
		}
	}
	return all
}

func propertyNames(properties []checker.Property) []string {
	names := []string{} // [] in JSON, and not null
	for _, p := range properties {
		names = append(names, string(p))
	}
	return names
}
