package chart

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/table"
	"github.com/picklock-dev/picklock/internal/visible"
)

// WriteSweepText prints a line for each lock at each value, over all seeds. It returns the first run that failed.
func WriteSweepText(out io.Writer, runs []measure.SweepRun) (failed *measure.SweepRun) {
	return totalsOf(runs).WriteText(out)
}

// WriteText is WriteSweepText for the runs that were added.
func (t *SweepTotals) WriteText(out io.Writer) (failed *measure.SweepRun) {
	if len(t.cells) == 0 {
		return nil
	}
	var headings []string
	groups := map[string][][]string{}
	for _, c := range t.cells {
		heading := visible.Line(strings.TrimSuffix(c.Name()+", "+c.Besides, ", "))
		if groups[heading] == nil {
			headings, groups[heading] = append(headings, heading), [][]string{{heading}}
		}
		row := slices.Concat([]string{"  " + c.Value}, c.measures(milliseconds, "-"), []string{c.undecided()})
		groups[heading] = append(groups[heading], row)
	}
	var rows [][]string
	for _, heading := range headings {
		rows = append(rows, groups[heading]...)
	}
	first := t.cells[0]
	varied, isFault := strings.ToUpper(first.Quantity), strings.Contains(first.Quantity, "?")
	if isFault {
		varied = "VALUE"
	}
	header := []string{"  " + varied, "RUNS", "GRANTS/S", "WAIT P50", "WAIT P99", "REQUESTS", "FAIRNESS", "FOUND", ""}
	if slices.ContainsFunc(t.cells, func(c *sweepCell) bool { return c.undecided() != "" }) {
		header[len(header)-1] = "UNDECIDED"
	}
	table.Text(out, header, rows)
	fmt.Fprintln(out)
	t.writeKey(out, isFault)
	return t.failed
}

// writeKey explains the columns, and warns if there are too few seeds to estimate a share.
func (t *SweepTotals) writeKey(out io.Writer, isFault bool) {
	first := t.cells[0]
	var key [][]string
	if isFault {
		key = append(key, []string{"VALUE", "the ? in: " + visible.Line(first.Quantity)})
	}
	found, widest := "runs "+countedRuns(first.Find), 0.0
	for _, c := range t.cells {
		if c.found > 0 {
			low, high := wilson(c.found, c.measured)
			widest = max(widest, high-low)
		}
	}
	if widest > 0.2 {
		found += fmt.Sprintf("; the 95%% intervals are up to %.0f points wide, and at most 10 with --seeds 1-400", 100*widest)
	}
	table.Text(out, nil, append(key,
		[]string{"REQUESTS", "server requests per grant"},
		[]string{"FAIRNESS", "Jain's index of grants per client; 1 means equal shares"},
		[]string{"FOUND", found}))
}

// WriteSummary writes the table of WriteText as CSV, with times in seconds.
func (t *SweepTotals) WriteSummary(w io.Writer) error {
	rows := [][]string{{
		"implementation", "varied", "runs", "grants_per_s", "wait_p50_s", "wait_p99_s", "requests_per_grant",
		"jain_fairness", "found", "unknown", "failed",
	}}
	seconds := func(ns int64) string { return decimal(time.Duration(ns).Seconds(), 6) }
	for _, c := range t.cells {
		rows = append(rows, slices.Concat([]string{c.Name(), c.Varied()}, c.measures(seconds, ""),
			[]string{strconv.Itoa(c.unknown), strconv.Itoa(c.failed)}))
	}
	return table.Write(w, rows)
}

// measures are the columns that the text and the CSV share. What was not measured is written as missing.
func (c *sweepCell) measures(duration func(ns int64) string, missing string) []string {
	per := func(a, b float64) string {
		if b == 0 {
			return missing
		}
		return decimal(a/b, 2)
	}
	p50, p99 := missing, missing
	if c.got > 0 {
		p50, p99 = duration(c.waits.Quantile(500)), duration(c.waits.Quantile(990))
	}
	return []string{
		strconv.Itoa(c.runs), per(float64(c.got), c.span.Seconds()), p50, p99, per(float64(c.requests), float64(c.handed)),
		per(float64(c.jain)/million, float64(c.measured)), strconv.Itoa(c.found),
	}
}

func (c *sweepCell) undecided() string {
	if c.unknown+c.failed == 0 {
		return ""
	}
	return fmt.Sprintf("%d unknown, %d failed", c.unknown, c.failed)
}

func milliseconds(ns int64) string { return decimal(1e3*time.Duration(ns).Seconds(), 2) + "ms" }
