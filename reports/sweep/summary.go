package sweep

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
	"github.com/picklock-dev/picklock/reports/stats"
	"github.com/picklock-dev/picklock/reports/wording"
)

// textColumn is a column of the printed table. One whose cells are all empty is left out.
type textColumn struct {
	header, key string
	cell        func(*Cell) string
}

func (t *Totals) textColumns() []textColumn {
	first := t.Cells[0]
	value := textColumn{"  " + strings.ToUpper(first.Quantity), "", (*Cell).valueText}
	if strings.Contains(first.Quantity, "?") {
		value.header, value.key = "  VALUE", "the ? in: "+visible.Line(first.Quantity)
	}
	if w := first.Workload; w != nil && w.Directions[first.Quantity] != "" {
		value.key = visible.Line(t.QuantityLabel(first.Quantity))
	}
	columns := []textColumn{value, {"RUNS", "", (*Cell).runsText}}
	if finds := first.Finds(); len(finds) > 1 {
		for _, find := range finds {
			key := "runs " + wording.CountedRuns(find, t.OfTable())
			columns = append(columns, textColumn{strings.ToUpper(find), key, func(c *Cell) string {
				return c.foundText(find, c.FoundBy[find])
			}})
		}
		return append(columns, textColumn{"UNDECIDED", "", (*Cell).undecided})
	}
	found := textColumn{"FOUND", t.foundKey(), func(c *Cell) string { return c.foundText(c.Find, c.Found) }}
	measures := []textColumn{
		{"GRANTS/S", "", meanText(Throughput, func(v float64) string { return wording.Decimal(v, rateDigits(v)) })},
		{"WAIT P50", "", func(c *Cell) string { return c.waitText(500) }},
		{"P99", "", func(c *Cell) string { return c.waitText(990) }},
		{"OPEN", "waits that had not ended in a grant; the percentiles allow for them", func(c *Cell) string {
			return percent(float64(c.Unfinished.N), float64(c.Unfinished.N+c.Waits.N))
		}},
		{"STARVED", "the most clients that waited for a whole run while others were served", (*Cell).starvedText},
		{"NO LEADER", "the longest time without a leader, mean over runs", meanText(Leaderless, durationText)},
		{"NO DUTY", "the longest time without a duty, also if the leader stays", meanText(DutyGap, durationText)},
		{"REQUESTS", "server requests per grant", meanText(Requests, twoDecimals)},
		{"BUSY", "server utilization", meanText(Utilization, func(v float64) string { return percent(v, 1) })},
		{"JAIN", "Jain's fairness index of grants per client; 1 means equal shares", meanText(Jain, twoDecimals)},
	}
	undecided := textColumn{"UNDECIDED", "", (*Cell).undecided}
	if first.Find == "" {
		return append(slices.Concat(columns, measures), found, undecided)
	}
	found.header = strings.ToUpper(first.Find) // what was asked for comes first
	return slices.Concat(columns, []textColumn{found, undecided}, measures)
}

func (c *Cell) valueText() string {
	if c.StuckRuns > 0 && c.StuckRuns == c.Measured {
		return "  " + c.Value + " stuck"
	}
	return "  " + c.Value
}

func (c *Cell) starvedText() string {
	if c.Starved == 0 {
		return ""
	}
	return strconv.Itoa(c.Starved)
}

func (c *Cell) runsText() string {
	if c.Runs < c.expected() {
		return fmt.Sprintf("%d of %d", c.Runs, c.expected())
	}
	return strconv.Itoa(c.Runs)
}

// foundText is empty where no run was checked, since 0 would read as a pass.
func (c *Cell) foundText(find string, runs int) string {
	if c.Real || !c.checks(find) {
		return ""
	}
	return strconv.Itoa(runs)
}

func durationText(seconds float64) string {
	return strings.ReplaceAll(wording.Duration(stats.Round(seconds, 3)), " ", "")
}

func twoDecimals(v float64) string { return wording.Decimal(v, 2) }

// rateDigits keeps two significant digits of the rate of a job, which can be a few grants an hour.
func rateDigits(v float64) int {
	if v <= 0 {
		return 2
	}
	return max(2, 1-int(math.Floor(math.Log10(v))))
}

// meanText shows the point of a kind of plot, with its number of runs if some have no value.
func meanText(kind string, render func(float64) string) func(*Cell) string {
	return func(c *Cell) string {
		over := c.figure(kind)
		if over.N == 0 || render(over.Mean) == "" {
			return ""
		} else if over.N < c.Measured {
			return fmt.Sprintf("%s (%d)", render(over.Mean)+c.ShortRunMark(), over.N)
		}
		return render(over.Mean) + c.ShortRunMark()
	}
}

func (t *Totals) shownColumns() []textColumn {
	return slices.DeleteFunc(t.textColumns(), func(column textColumn) bool {
		return !t.Some(func(c *Cell) bool { return column.cell(c) != "" })
	})
}

// key explains the columns.
func (t *Totals) key(columns []textColumn) (key [][]string) {
	partial := false
	for _, column := range columns {
		if column.key != "" {
			key = append(key, []string{strings.TrimSpace(column.header), column.key})
		}
		partial = partial || t.Some(func(c *Cell) bool { return strings.HasSuffix(column.cell(c), ")") })
	}
	if partial {
		key = append(key, []string{"(N)", "the mean of only N runs; the others have no value"})
	}
	return key
}

// WriteText prints a line for each lock at each value, over all seeds. It returns the first run that failed.
func (t *Totals) WriteText(out io.Writer) (failed *measure.SweepRun) {
	if len(t.Cells) == 0 {
		return nil
	}
	failed, t = t.failed, t.printed()
	columns := t.shownColumns()
	var header []string
	var rows [][]string
	for _, column := range columns {
		header = append(header, column.header)
	}
	for _, heading := range t.Distinct((*Cell).heading) {
		rows = append(rows, []string{heading})
		for _, c := range t.Only(func(c *Cell) bool { return c.heading() == heading }).Cells {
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
	table.Wrap(out, "", "", visible.Line(t.Conditions()))
	return failed
}

// printed has the rows of the table. A table of several findings has only counts of runs, which need no groups.
func (t *Totals) printed() *Totals {
	if len(t.Cells[0].Finds()) > 1 {
		return t
	}
	return t.apart()
}

func (c *Cell) heading() string {
	heading := strings.TrimSuffix(c.Lock+", "+c.Besides, ", ")
	if c.Saturated {
		heading += ", real server, limited by the load generator"
	} else if c.Real {
		heading += ", real server"
	}
	return visible.Line(heading)
}

// foundKey names what was found, and warns if there are too few seeds to estimate a share.
func (t *Totals) foundKey() string {
	key, widest, shown := "runs "+wording.CountedRuns(t.Cells[0].Find, t.OfTable()), 0.0, map[string]int{}
	for _, c := range cmp.Or(t.whole, t).Cells {
		if c.Found > 0 {
			low, high := stats.Wilson(c.Found, max(c.decided(c.Find), c.Found))
			widest = max(widest, high-low)
		}
		maps.Copy(shown, c.Shown)
	}
	if t.Cells[0].Find == "" && len(shown) > 0 {
		key += " (" + visible.Line(strings.Join(slices.Sorted(maps.Keys(shown)), ", ")) + ")"
	}
	if widest > 0.2 {
		key += fmt.Sprintf("; the 95%% intervals are up to %.0f points wide, and at most 10 with --seeds 1-400", 100*widest)
	}
	return key
}

// WriteSummary writes the table of WriteText as CSV, with times in seconds.
func (t *Totals) WriteSummary(w io.Writer) error { return table.Write(w, t.summary()) }

func (t *Totals) summary() [][]string {
	rows := [][]string{{
		"implementation", "varied", "runs", "grants_per_s", "wait_p50_s", "wait_p99_s", "requests_per_grant",
		"jain_fairness", "found", "unknown", "failed", "waits", "unfinished", "lower_bounds", "utilization", "server",
		"grants_per_s_runs", "requests_per_grant_runs", "jain_fairness_runs", "longest_overlap_s", "most_holders",
		"overlap_runs", "planned_runs", "too_short_for", "stuck_runs", "wait_mean_s", "reader_wait_mean_s",
		"writer_wait_mean_s", "starved", "longest_leaderless_s", VariedColumns[0], VariedColumns[1],
	}}
	for _, c := range t.Only(func(c *Cell) bool { return c.Ran() || c.Planned > 0 }).Cells {
		var waits, bounds []string
		for _, thousandths := range summaryPercentiles {
			ns, atLeast := c.waitQuantile(thousandths)
			if !c.HasWaits() {
				waits = append(waits, "")
			} else if waits = append(waits, wording.Decimal(time.Duration(ns).Seconds(), 6)); atLeast {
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
			busy = c.mean(Utilization, 4)
		}
		rate := c.mean(Throughput, rateDigits(c.Figures[Throughput].Mean))
		runs := func(kind string) string { return strconv.Itoa(c.figure(kind).N) }
		rows = append(rows, append([]string{
			c.Lock, c.varied(), strconv.Itoa(c.Runs), rate, waits[0], waits[1],
			c.mean(Requests, 2), c.mean(Jain, 2), c.foundCell(),
			strconv.Itoa(c.Unknown),
			strconv.Itoa(c.Runs - c.Measured), wording.IfKnown(strconv.Itoa(c.Waits.N+c.Unfinished.N), !c.Loop),
			wording.IfKnown(strconv.Itoa(c.Unfinished.N), !c.Loop),
			strings.Join(bounds, " "), busy, serverText(c.Profile, c.Real, c.Saturated),
			runs(Throughput), runs(Requests), runs(Jain), c.mean(Overlap, 6), c.mean(Holders, 2),
			runs(Overlap), planned, c.failedChecks(), stuck, c.mean(MeanWait, 6), c.mean(ReaderWait, 6),
			c.mean(WriterWait, 6), wording.IfKnown(strconv.Itoa(c.Starved), c.Measured > 0 && !c.Loop), c.mean(Leaderless, 6),
		}, VariedCells(c.Value, c.Besides)...))
	}
	return rows
}

// foundCell is empty where the runs were checked for nothing that the sweep counts, since 0 would read as a pass.
func (c *Cell) foundCell() string {
	return wording.IfKnown(strconv.Itoa(c.Found), c.Measured == 0 || slices.ContainsFunc(c.Finds(), c.checks))
}

// ratio is empty for what was not measured.
func ratio(a, b float64, digits int) string {
	if b == 0 {
		return ""
	}
	return wording.Decimal(a/b, digits)
}

// percent is empty for nothing.
func percent(part, whole float64) string {
	switch {
	case part == 0 || whole == 0:
		return ""
	case part < whole/100:
		return "<1%"
	}
	return wording.Decimal(100*part/whole, 0) + "%"
}

// mean is the point of a kind of plot; empty if no run has a value.
func (c *Cell) mean(kind string, digits int) string {
	if c.figure(kind).N == 0 {
		return ""
	}
	return wording.Decimal(c.Figures[kind].Mean, digits)
}

func (c *Cell) waitText(thousandths int) string {
	if !c.HasWaits() {
		return ""
	}
	ns, atLeast := c.waitQuantile(thousandths)
	text := durationText(time.Duration(ns).Seconds())
	if atLeast {
		return ">" + text
	}
	return text
}

func (c *Cell) undecided() string {
	if failed := c.Runs - c.Measured; c.Unknown+failed > 0 {
		return fmt.Sprintf("%d unknown, %d failed", c.Unknown, failed)
	}
	return ""
}

// summaryPercentiles are the percentiles of the wait that the summary has columns for, in thousandths.
var summaryPercentiles = []int{500, 990}

// Comparison is the printed table, sorted so that the locks at one value stand together.
type Comparison struct {
	Rows [][]string // the first is the header
	// StartsGroup says for each row after the header whether a new value begins there, if there are several locks.
	StartsGroup []bool
	Key         [][]string // explains the columns
}

// Comparison makes that table of totals that have at least one cell.
func (t *Totals) Comparison() Comparison {
	printed := t.printed()
	columns, besides := printed.shownColumns(), t.Distinct(func(c *Cell) string { return c.Besides })
	cells := slices.SortedStableFunc(slices.Values(printed.Cells), func(a, b *Cell) int {
		return cmp.Or(slices.Index(besides, a.Besides)-slices.Index(besides, b.Besides), cmp.Compare(a.Number, b.Number))
	})
	rows := [][]string{{"LOCK"}}
	for _, column := range columns {
		rows[0] = append(rows[0], strings.TrimSpace(column.header))
	}
	for _, c := range cells {
		row := []string{visible.Line(t.Label(c.Lock, c.Lock)) + strings.TrimPrefix(c.heading(), visible.Line(c.Lock))}
		for _, column := range columns {
			row = append(row, cmp.Or(strings.TrimSpace(column.cell(c)), "-"))
		}
		rows = append(rows, row)
	}
	starts := make([]bool, len(cells))
	for i := 1; i < len(cells) && !t.OneLock(); i++ {
		starts[i] = cells[i].varied() != cells[i-1].varied()
	}
	return Comparison{Rows: rows, StartsGroup: starts, Key: printed.key(columns)}
}
