package main

import (
	"fmt"
	"io"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/covered"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// writeCoverage says what the passes of --in did and did not check. Unless verbose, it only counts the overlaps that a
// job could not avoid.
func (in *lockSource) writeCoverage(out io.Writer, rows []*campaign.Row, verbose bool) {
	describe := covered.Unavoidable
	if verbose {
		describe = covered.Lines
	}
	for _, lock := range in.described() {
		own := decide.Of(rows, lock.Name)
		lines := describe(own)
		if len(lines) == 0 || campaign.Conclude(own) != campaign.AsExpected {
			continue
		}
		fmt.Fprintf(out, "\n%s:\n", visible.Line(lock.Name))
		for _, line := range lines {
			writeLine(out, "  ", line)
		}
	}
}
