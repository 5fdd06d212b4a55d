package main

import (
	"fmt"
	"io"

	"github.com/picklock-dev/picklock/internal/harness/covered"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/visible"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// writeCoverage says what the passes of --in did and did not check.
func (in *lockSource) writeCoverage(out io.Writer, rows []*campaign.Row) {
	for _, lock := range in.described() {
		own := decide.Of(rows, lock.Name)
		if campaign.Conclude(own) != campaign.AsExpected {
			continue
		}
		fmt.Fprintf(out, "\n%s:\n", visible.Line(lock.Name))
		for _, line := range covered.Lines(own) {
			writeLine(out, "  ", line)
		}
	}
}
