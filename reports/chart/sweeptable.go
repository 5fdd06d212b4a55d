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
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/table"
)

// WriteSweepTable writes a CSV with one row for each run into a folder, and replaces what is there under its name. It
// is written under another name first. Folders are made. Times are seconds; where a run failed its figures are empty.
func WriteSweepTable(dir, name string, runs []measure.SweepRun) error {
	write := func(w io.Writer) error { return table.Write(w, sweepRows(runs)) }
	if err := disk.Replace(filepath.Clean(dir), disk.File{Name: name, Write: write}); err != nil {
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
	names, none := sweepFigures(&measure.Summary{})
	clear(none)
	rows := [][]string{append([]string{
		"varied", "scenario", "implementation", "knobs", "clients", "lease_s", "latency_least_s", "latency_most_s", "seed",
		"result", "shown", "error",
	}, append(names, "server", "longest_overlap_s", "most_holders", "rounds", "littles_law")...)}
	for i := range runs {
		r := &runs[i]
		result, figures, longest, holders := "failed", none, "", ""
		rounds, little := "", ""
		if r.Summary != nil {
			if w := r.Summary.Window; w != nil {
				rounds, little = strconv.Itoa(w.Rounds), ratio(w.Waited.Seconds(), w.Queued.Seconds(), 3)
			}
			result = string(r.Result)
			_, figures = sweepFigures(r.Summary)
			if r.Summary.MostHolders > 0 {
				longest, holders = secondsOf(r.Summary.Overlaps.Quantile(1000)), strconv.Itoa(r.Summary.MostHolders)
			}
		}
		rows = append(rows, append([]string{
			r.Varied(), r.Scenario, r.Implementation, r.Knobs, strconv.Itoa(r.Clients), quantity.Decimal(r.Lease, 9),
			quantity.Decimal(r.LatencyLow, 9), quantity.Decimal(r.LatencyHigh, 9), strconv.FormatUint(r.Seed, 10), result,
			strings.Join(r.Shown, " "), r.Error,
		}, append(figures, serverText(r.Profile, r.Real, r.Saturated), longest, holders, rounds, little)...))
	}
	return rows
}

// sweepFigures are the columns of a run that did not fail.
func sweepFigures(s *measure.Summary) (names, values []string) {
	add := func(name, value string) { names, values = append(names, name), append(values, value) }
	count := func(name string, n int) { add(name, strconv.Itoa(n)) }
	quantiles := func(name string, d measure.Distribution, unit string, render func(int64) string) {
		add(name+"_p50"+unit, render(d.Quantile(500)))
		add(name+"_p99"+unit, render(d.Quantile(990)))
		add(name+"_p999"+unit, render(d.Quantile(999)))
		add(name+"_greatest"+unit, render(d.Quantile(1000)))
	}
	add("span_s", quantity.Decimal(s.Span, 9))
	count("got", s.Got)
	count("re_entries", s.Reentered)
	count("refused", s.Refused)
	count("unknown", s.Unknown)
	count("open", s.Open)
	add("grants_per_s", decimal(throughput(s), max(3, rateDigits(throughput(s)))))
	quantiles("wait", s.Waits, "_s", secondsOf)
	quantiles("handoff", s.HandOverTimes, "_s", secondsOf)
	quantiles("overtaken", s.Overtakes, "", countOf)
	count("overlaps", len(s.Overlaps))
	count("most_waiting", s.MostWaiting)
	add("jain_grants", decimal(float64(s.JainGrants)/million, 3))
	add("jain_held", decimal(float64(s.JainHeld)/million, 3))
	count("contended_grants", s.Handed)
	count("contended_requests", s.Requests)
	count("contended_wake_ups", s.WakeUps)
	count("unfinished", len(s.Unfinished))
	add("unfinished_greatest_s", secondsOf(s.Unfinished.Quantile(1000)))
	add("utilization", utilization(s.Busy, s.Span))
	add("steady", strconv.FormatBool(s.Steady))
	return names, values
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
