package chart

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/formula"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/table"
)

// WriteSweepTable writes a CSV with one row for each run into a folder, and replaces what is there under its name. It
// is written under another name first. Folders are made. Times are seconds; a missing figure is empty.
func WriteSweepTable(dir, name string, runs []measure.SweepRun) error {
	write := func(w io.Writer) error { return table.Write(w, sweepRows(runs)) }
	if err := disk.WriteFiles(filepath.Clean(dir), disk.File{Name: name, Write: write}); err != nil {
		return fmt.Errorf("cannot write the table %s: %w", filepath.Join(dir, name), err)
	}
	return nil
}

// HasSweepTable reports whether a folder has the table of these very runs, or none, so that they may be written there.
func HasSweepTable(dir, name string, runs []measure.SweepRun) bool {
	there, err := os.ReadFile(filepath.Join(dir, name))
	var own bytes.Buffer
	_ = table.Write(&own, sweepRows(runs)) // a buffer takes whatever it is given
	return errors.Is(err, fs.ErrNotExist) || bytes.Equal(there, own.Bytes())
}

func sweepRows(runs []measure.SweepRun) [][]string {
	header := []string{
		"varied", "scenario", "implementation", "knobs", "clients", "lease_s", "latency_least_s", "latency_most_s", "seed",
		"result", "shown", "error",
	}
	for _, column := range runColumns {
		header = append(header, column.name)
	}
	rows := [][]string{append(header, variedColumns...)}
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
		rows = append(rows, append(row, variedCells(r.Value, r.Besides)...))
	}
	return rows
}

// variedColumns have the first two varied values as plain numbers, which text such as "500ms" is not.
var variedColumns = []string{"varied_value", "varied_value_2"}

func variedCells(value, besides string) []string {
	for _, second := range furtherQuantities(besides) {
		return []string{numberCell(value), numberCell(second)}
	}
	return []string{numberCell(value), ""}
}

// numberCell is a varied value as a formula counts it; empty for a word.
func numberCell(value string) string {
	n, numeric := formula.Number(value)
	if !numeric {
		return ""
	}
	return strconv.FormatFloat(rounded(n, 15), 'f', -1, 64)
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
