package sweep

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/formula"
	"github.com/picklock-dev/picklock/reports/stats"
)

func sweepRows(runs []measure.SweepRun) [][]string {
	header := []string{
		"varied", "scenario", "implementation", "knobs", "clients", "lease_s", "latency_least_s", "latency_most_s", "seed",
		"result", "shown", "error",
	}
	for _, column := range runColumns {
		header = append(header, column.name)
	}
	rows := [][]string{slices.Concat(header, VariedColumns, []string{lowerBoundsColumn.name})}
	for i := range runs {
		r := &runs[i]
		result := "failed"
		if r.Summary != nil {
			result = string(r.Result)
		}
		row := []string{
			r.Varied(), r.Scenario, r.Implementation, r.Knobs, strconv.Itoa(r.Clients), quantity.Decimal(r.Lease, 9),
			quantity.Decimal(r.LatencyLow, 9), quantity.Decimal(r.LatencyHigh, 9), strconv.FormatUint(r.Seed, 10), result,
			strings.Join(r.Shown, " "), r.Error,
		}
		for _, column := range runColumns {
			row = append(row, column.cell(r))
		}
		rows = append(rows, slices.Concat(row, VariedCells(r.Value, r.Besides), []string{lowerBoundsColumn.cell(r)}))
	}
	return rows
}

// VariedColumns have the first two varied values as plain numbers, which text such as "500ms" is not.
var VariedColumns = []string{"varied_value", "varied_value_2"}

// VariedCells fills the VariedColumns of a row.
func VariedCells(value, besides string) []string {
	for _, second := range furtherQuantities(besides) {
		return []string{NumberCell(value), NumberCell(second)}
	}
	return []string{NumberCell(value), ""}
}

// NumberCell is a varied value as a formula counts it; empty for a word.
func NumberCell(value string) string {
	n, numeric := formula.Number(value)
	if !numeric {
		return ""
	}
	return strconv.FormatFloat(stats.Round(n, 15), 'f', -1, 64)
}

// utilization is empty where servers take no time.
func utilization(busy, span time.Duration) string {
	if busy == 0 {
		return ""
	}
	return ratio(float64(busy), float64(span), 4)
}

// serverText says on what a run was made.
func serverText(profile string, real, saturated bool) string {
	switch {
	case saturated:
		return "real, generator-bound"
	case real:
		return "real"
	}
	return "profile " + cmp.Or(profile, "none")
}

// throughput is how many grants a second there were in the span.
func throughput(s *measure.Summary) float64 {
	if s.Span <= 0 {
		return 0
	}
	return float64(s.Got) / s.Span.Seconds()
}
