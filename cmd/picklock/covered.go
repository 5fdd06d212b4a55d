package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/account"
	"github.com/picklock-dev/picklock/internal/harness/covered"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// writeCoverage says what the applications of --in did, and what a pass did and did not check. Unless verbose, the
// latter only counts the steps, and the overlaps that a job could not avoid.
func (in *lockSource) writeCoverage(out io.Writer, rows []*campaign.Row, verbose bool) {
	describe := covered.Unavoidable
	if verbose {
		describe = covered.Lines
	}
	for _, lock := range in.described() {
		own := decide.Of(rows, lock.Name)
		var lines []string
		for _, a := range account.Of(own) {
			lines = account.Lines(&a, own, verbose)
		}
		if campaign.Conclude(own) == campaign.AsExpected {
			lines = slices.Concat(lines, covered.Account(own), describe(own))
		}
		if len(lines) == 0 {
			continue
		}
		fmt.Fprintf(out, "\n%s:\n", visible.Line(lock.Name))
		for _, line := range lines {
			writeLine(out, "  ", line)
		}
		if table := covered.Table(own); verbose && len(table) > 0 {
			fmt.Fprintf(out, "\n  %s\n", strings.Join(table, "\n  "))
		}
	}
}
