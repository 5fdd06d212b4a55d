package chart

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// textColumn is a column of the printed table. One whose cells are all empty is left out.
type textColumn struct {
	header, key string
	cell        func(*sweepCell) string
}

func (t *SweepTotals) textColumns() []textColumn {
	first := t.cells[0]
	value := textColumn{"  " + strings.ToUpper(first.Quantity), "", (*sweepCell).valueText}
	if strings.Contains(first.Quantity, "?") {
		value.header, value.key = "  VALUE", "the ? in: "+visible.Line(first.Quantity)
	}
	if w := first.Workload; w != nil && w.Directions[first.Quantity] != "" {
		value.key = visible.Line(t.quantityLabel(first.Quantity))
	}
	columns := []textColumn{value, {"RUNS", "", (*sweepCell).runsText}}
	if finds := first.finds(); len(finds) > 1 {
		for _, find := range finds {
			columns = append(columns, textColumn{strings.ToUpper(find), "runs " + countedRuns(find), func(c *sweepCell) string {
				return c.foundText(find, c.FoundBy[find])
			}})
		}
		return append(columns, textColumn{"UNDECIDED", "", (*sweepCell).undecided})
	}
	return append(columns, []textColumn{
		{"GRANTS/S", "", meanText(throughputKind, func(v float64) string { return decimal(v, rateDigits(v)) })},
		{"WAIT P50", "", func(c *sweepCell) string { return c.waitText(500) }},
		{"P99", "", func(c *sweepCell) string { return c.waitText(990) }},
		{"OPEN", "waits that had not ended in a grant; the percentiles allow for them", func(c *sweepCell) string {
			return percent(float64(c.Unfinished.n), float64(c.Unfinished.n+c.Waits.n))
		}},
		{"STARVED", "the most clients that waited for a whole run while others were served", (*sweepCell).starvedText},
		{"NO LEADER", "the longest time without a leader, mean over runs", meanText(leaderlessKind, durationText)},
		{"NO DUTY", "the longest time without a duty, also if the leader stays", meanText(dutyGapKind, durationText)},
		{"REQUESTS", "server requests per grant", meanText(requestsKind, twoDecimals)},
		{"BUSY", "server utilization", meanText(utilizationKind, func(v float64) string { return percent(v, 1) })},
		{"JAIN", "Jain's fairness index of grants per client; 1 means equal shares", meanText(jainKind, twoDecimals)},
		{"FOUND", t.foundKey(), func(c *sweepCell) string { return c.foundText(c.Find, c.Found) }},
		{"UNDECIDED", "", (*sweepCell).undecided},
	}...)
}

func (c *sweepCell) valueText() string {
	if c.StuckRuns > 0 && c.StuckRuns == c.Measured {
		return "  " + c.Value + " stuck"
	}
	return "  " + c.Value
}

func (c *sweepCell) starvedText() string {
	if c.Starved == 0 {
		return ""
	}
	return strconv.Itoa(c.Starved)
}

func (c *sweepCell) runsText() string {
	if c.Runs < c.expected() {
		return fmt.Sprintf("%d of %d", c.Runs, c.expected())
	}
	return strconv.Itoa(c.Runs)
}

// foundText is empty where no run was checked, since 0 would read as a pass.
func (c *sweepCell) foundText(find string, runs int) string {
	if c.Real || !c.checks(find) {
		return ""
	}
	return strconv.Itoa(runs)
}

func durationText(seconds float64) string {
	return strings.ReplaceAll(durationLabel(rounded(seconds, 3)), " ", "")
}

func twoDecimals(v float64) string { return decimal(v, 2) }

// rateDigits keeps two significant digits of the rate of a job, which can be a few grants an hour.
func rateDigits(v float64) int {
	if v <= 0 {
		return 2
	}
	return max(2, 1-int(math.Floor(math.Log10(v))))
}

// meanText shows the point of a kind of plot, with its number of runs if some have no value.
func meanText(kind string, render func(float64) string) func(*sweepCell) string {
	return func(c *sweepCell) string {
		over := c.figure(kind)
		if over.N == 0 || render(over.Mean) == "" {
			return ""
		} else if over.N < c.Measured {
			return fmt.Sprintf("%s (%d)", render(over.Mean)+c.mark(), over.N)
		}
		return render(over.Mean) + c.mark()
	}
}

func (t *SweepTotals) shownColumns() []textColumn {
	return slices.DeleteFunc(t.textColumns(), func(column textColumn) bool {
		return !t.some(func(c *sweepCell) bool { return column.cell(c) != "" })
	})
}

// key explains the columns.
func (t *SweepTotals) key(columns []textColumn) (key [][]string) {
	partial := false
	for _, column := range columns {
		if column.key != "" {
			key = append(key, []string{strings.TrimSpace(column.header), column.key})
		}
		partial = partial || t.some(func(c *sweepCell) bool { return strings.HasSuffix(column.cell(c), ")") })
	}
	if partial {
		key = append(key, []string{"(N)", "the mean of only N runs; the others have no value"})
	}
	return key
}

// WriteText prints a line for each lock at each value, over all seeds. It returns the first run that failed.
func (t *SweepTotals) WriteText(out io.Writer) (failed *measure.SweepRun) {
	if len(t.cells) == 0 {
		return nil
	}
	failed, t = t.failed, t.printed()
	columns := t.shownColumns()
	var header []string
	var rows [][]string
	for _, column := range columns {
		header = append(header, column.header)
	}
	for _, heading := range t.distinct((*sweepCell).heading) {
		rows = append(rows, []string{heading})
		for _, c := range t.only(func(c *sweepCell) bool { return c.heading() == heading }).cells {
			var row []string
			for _, column := range columns {
				row = append(row, cmp.Or(column.cell(c), "-"))
			}
			rows = append(rows, row)
		}
	}
	table.Text(out, header, rows)
	fmt.Fprintln(out)
	table.Text(out, nil, t.key(columns))
	table.Wrap(out, "", "", visible.Line(t.conditions()))
	return failed
}

// printed has the rows of the table. A table of several findings has only counts of runs, which need no groups.
func (t *SweepTotals) printed() *SweepTotals {
	if len(t.cells[0].finds()) > 1 {
		return t
	}
	return t.apart()
}

func (c *sweepCell) heading() string {
	heading := strings.TrimSuffix(c.Lock+", "+c.Besides, ", ")
	if c.Saturated {
		heading += ", real server, limited by the load generator"
	} else if c.Real {
		heading += ", real server"
	}
	return visible.Line(heading)
}

// foundKey names what was found, and warns if there are too few seeds to estimate a share.
func (t *SweepTotals) foundKey() string {
	key, widest, shown := "runs "+countedRuns(t.cells[0].Find), 0.0, map[string]int{}
	for _, c := range cmp.Or(t.whole, t).cells {
		if c.Found > 0 {
			low, high := wilson(c.Found, max(c.decided(c.Find), c.Found))
			widest = max(widest, high-low)
		}
		maps.Copy(shown, c.Shown)
	}
	if t.cells[0].Find == "" && len(shown) > 0 {
		key += " (" + visible.Line(strings.Join(slices.Sorted(maps.Keys(shown)), ", ")) + ")"
	}
	if widest > 0.2 {
		key += fmt.Sprintf("; the 95%% intervals are up to %.0f points wide, and at most 10 with --seeds 1-400", 100*widest)
	}
	return key
}

// WriteSummary writes the table of WriteText as CSV, with times in seconds.
func (t *SweepTotals) WriteSummary(w io.Writer) error { return table.Write(w, t.summary()) }

func (t *SweepTotals) summary() [][]string {
	rows := [][]string{{
		"implementation", "varied", "runs", "grants_per_s", "wait_p50_s", "wait_p99_s", "requests_per_grant",
		"jain_fairness", "found", "unknown", "failed", "waits", "unfinished", "lower_bounds", "utilization", "server",
		"grants_per_s_runs", "requests_per_grant_runs", "jain_fairness_runs", "longest_overlap_s", "most_holders",
		"overlap_runs", "planned_runs", "too_short_for", "stuck_runs", "wait_mean_s", "reader_wait_mean_s",
		"writer_wait_mean_s", "starved", "longest_leaderless_s", variedColumns[0], variedColumns[1],
	}}
	for _, c := range t.only(func(c *sweepCell) bool { return c.ran() || c.Planned > 0 }).cells {
		var waits, bounds []string
		for _, thousandths := range summaryPercentiles {
			ns, atLeast := c.waitQuantile(thousandths)
			if !c.hasWaits() {
				waits = append(waits, "")
			} else if waits = append(waits, decimal(time.Duration(ns).Seconds(), 6)); atLeast {
				bounds = append(bounds, fmt.Sprint("p", thousandths/10))
			}
		}
		busy, planned, stuck := "", "", ""
		if !c.StuckUncounted {
			stuck = strconv.Itoa(c.StuckRuns)
		}
		if c.Planned > 0 {
			planned = strconv.Itoa(c.Planned)
		}
		if c.Busy > 0 {
			busy = c.mean(utilizationKind, 4)
		}
		rate := c.mean(throughputKind, rateDigits(c.Figures[throughputKind].Mean))
		runs := func(kind string) string { return strconv.Itoa(c.figure(kind).N) }
		rows = append(rows, append([]string{
			c.Lock, c.varied(), strconv.Itoa(c.Runs), rate, waits[0], waits[1],
			c.mean(requestsKind, 2), c.mean(jainKind, 2), strconv.Itoa(c.Found), strconv.Itoa(c.Unknown),
			strconv.Itoa(c.Runs - c.Measured), ifKnown(strconv.Itoa(c.Waits.n+c.Unfinished.n), !c.Loop),
			ifKnown(strconv.Itoa(c.Unfinished.n), !c.Loop),
			strings.Join(bounds, " "), busy, serverText(c.Profile, c.Real, c.Saturated),
			runs(throughputKind), runs(requestsKind), runs(jainKind), c.mean(overlapKind, 6), c.mean(holdersKind, 2),
			runs(overlapKind), planned, c.failedChecks(), stuck, c.mean(meanWaitKind, 6), c.mean(readersKind, 6),
			c.mean(writersKind, 6), ifKnown(strconv.Itoa(c.Starved), c.Measured > 0 && !c.Loop), c.mean(leaderlessKind, 6),
		}, variedCells(c.Value, c.Besides)...))
	}
	return rows
}

// ratio is empty for what was not measured.
func ratio(a, b float64, digits int) string {
	if b == 0 {
		return ""
	}
	return decimal(a/b, digits)
}

// percent is empty for nothing.
func percent(part, whole float64) string {
	switch {
	case part == 0 || whole == 0:
		return ""
	case part < whole/100:
		return "<1%"
	}
	return decimal(100*part/whole, 0) + "%"
}

// mean is the point of a kind of plot; empty if no run has a value.
func (c *sweepCell) mean(kind string, digits int) string {
	if c.figure(kind).N == 0 {
		return ""
	}
	return decimal(c.Figures[kind].Mean, digits)
}

func (c *sweepCell) waitText(thousandths int) string {
	if !c.hasWaits() {
		return ""
	}
	ns, atLeast := c.waitQuantile(thousandths)
	text := durationText(time.Duration(ns).Seconds())
	if atLeast {
		return ">" + text
	}
	return text
}

func (c *sweepCell) undecided() string {
	if failed := c.Runs - c.Measured; c.Unknown+failed > 0 {
		return fmt.Sprintf("%d unknown, %d failed", c.Unknown, failed)
	}
	return ""
}

// summaryPercentiles are the percentiles of the wait that the summary has columns for, in thousandths.
var summaryPercentiles = []int{500, 990}
