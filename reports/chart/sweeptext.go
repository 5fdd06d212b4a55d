package chart

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/picklock-dev/picklock/checker/measure"
)

// WriteSweepText prints a line for each lock at each value, over all seeds. It returns the first run that failed.
func WriteSweepText(out io.Writer, runs []measure.SweepRun) (failed *measure.SweepRun) {
	return totalsOf(runs).WriteText(out)
}

// WriteText is WriteSweepText for the runs that were added.
func (t *SweepTotals) WriteText(out io.Writer) (failed *measure.SweepRun) {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	counted := "VIOLATED"
	if len(t.cells) > 0 && t.cells[0].Find != "" {
		counted = strings.ToUpper(t.cells[0].Find)
	}
	fmt.Fprintln(table, "IMPLEMENTATION\tVARIED\tRUNS\tGRANTS/S\tWAIT P50\tWAIT P99\tREQUESTS EACH\tJAIN\t"+counted+
		"\tUNKNOWN\tFAILED")
	for _, line := range t.cells {
		fmt.Fprintf(table, "%s\t%s\t%d\t%s\t%s\t%s\t%s\t%s\t%d\t%d\t%d\n", line.Implementation, line.Varied(), line.runs,
			ratio(float64(line.got), line.span.Seconds()),
			milliseconds(line.waits.Quantile(500)), milliseconds(line.waits.Quantile(990)),
			ratio(float64(line.requests), float64(line.handed)),
			ratio(float64(line.jain)/million, float64(line.runs-line.failed)),
			line.found, line.unknown, line.failed)
	}
	table.Flush()
	return t.failed
}

// ratio renders a quotient with two decimals, "-" where there is none.
func ratio(a, b float64) string {
	if b == 0 {
		return "-"
	}
	return decimal(a/b, 2)
}

func milliseconds(ns int64) string { return decimal(1e3*time.Duration(ns).Seconds(), 2) + "ms" }
