package sweep

import (
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/reports/stats"
	"github.com/picklock-dev/picklock/reports/wording"
)

// runColumn is a column of the CSV that has a row for each run. Its cell is empty if the run has no such value.
type runColumn struct {
	name string
	cell func(*measure.SweepRun) string
}

type summaryCell func(*measure.Summary) string

func columnFor(applies subjects, name string, cell summaryCell) runColumn {
	return runColumn{name, func(r *measure.SweepRun) string {
		if r.Summary == nil || applies.refusal(r.Summary.Loop != nil) != "" {
			return ""
		}
		return cell(r.Summary)
	}}
}

func lockColumn(name string, cell summaryCell) runColumn { return columnFor(locksAndJobs, name, cell) }

func counted(of func(*measure.Summary) int) summaryCell {
	return func(s *measure.Summary) string { return strconv.Itoa(of(s)) }
}

func longest(d measure.Distribution) string {
	return wording.IfKnown(wording.Seconds(d.Quantile(1000)), len(d) > 0)
}

func quantileColumns(
	name, unit string, render func(int64) string, of func(*measure.Summary) measure.Distribution,
) (columns []runColumn) {
	suffixes := []string{"_p50", "_p99", "_p999", "_greatest"}
	for i, thousandths := range []int{500, 990, 999, 1000} {
		columns = append(columns, lockColumn(name+suffixes[i]+unit, func(s *measure.Summary) string {
			return wording.IfKnown(render(of(s).Quantile(thousandths)), len(of(s)) > 0)
		}))
	}
	return columns
}

// runPercentiles are those of the wait in the table of runs, in thousandths.
var runPercentiles = []struct {
	name        string
	thousandths int
}{{"p50", 500}, {"p99", 990}, {"p999", 999}}

// waitPercentile is that of one run, in all files. It allows for the unfinished waits, as that of a point does.
func waitPercentile(s *measure.Summary, thousandths int) (ns int64, atLeast bool) {
	finished, unfinished := stats.Histogram{Exact: true}, stats.Histogram{Exact: true}
	finished.AddAll(s.Waits)
	unfinished.AddAll(s.Unfinished)
	return stats.Percentile(&finished, &unfinished, thousandths)
}

func hasWaits(s *measure.Summary) bool { return len(s.Waits)+len(s.Unfinished) > 0 }

func waitColumns() (columns []runColumn) {
	for _, p := range runPercentiles {
		columns = append(columns, lockColumn("wait_"+p.name+"_s", func(s *measure.Summary) string {
			ns, _ := waitPercentile(s, p.thousandths)
			return wording.IfKnown(wording.Seconds(ns), hasWaits(s))
		}))
	}
	return append(columns, lockColumn("wait_greatest_s", func(s *measure.Summary) string { return longest(s.Waits) }))
}

// lowerBoundsColumn names the percentiles of the wait that too many unfinished waits leave undetermined.
var lowerBoundsColumn = lockColumn("lower_bounds", func(s *measure.Summary) string {
	var names []string
	for _, p := range runPercentiles {
		_, atLeast := waitPercentile(s, p.thousandths)
		if atLeast && hasWaits(s) {
			names = append(names, p.name)
		}
	}
	return strings.Join(names, " ")
})

func meanColumn(name string, of func(*measure.Summary) *measure.Waiting) runColumn {
	return lockColumn(name, func(s *measure.Summary) string {
		mean, known := of(s).Mean()
		return wording.IfKnown(wording.Decimal(mean.Seconds(), 6), known)
	})
}

func windowColumn(name string, cell func(*measure.Window) string) runColumn {
	return lockColumn(name, func(s *measure.Summary) string {
		if s.Window == nil {
			return ""
		}
		return cell(s.Window)
	})
}

func jainCell(index int64, s *measure.Summary) string {
	return wording.IfKnown(wording.Decimal(float64(index)/stats.JainScale, 3), s.Got > 0)
}

// runColumns follow those that name the run. Readers may go by position, so a new one goes at the end.
var runColumns = slices.Concat(
	[]runColumn{
		columnFor(anySubject, "span_s", func(s *measure.Summary) string { return wording.Seconds(int64(s.Span)) }),
		lockColumn("got", counted(func(s *measure.Summary) int { return s.Got })),
		lockColumn("re_entries", counted(func(s *measure.Summary) int { return s.Reentered })),
		lockColumn("refused", counted(func(s *measure.Summary) int { return s.Refused })),
		lockColumn("unknown", counted(func(s *measure.Summary) int { return s.Unknown })),
		lockColumn("open", counted(func(s *measure.Summary) int { return s.Open })),
		lockColumn("grants_per_s", func(s *measure.Summary) string {
			return wording.IfKnown(wording.Decimal(throughput(s), max(3, rateDigits(throughput(s)))), s.Span > 0)
		}),
	},
	waitColumns(),
	quantileColumns("handoff", "_s", wording.Seconds, func(s *measure.Summary) measure.Distribution {
		return s.HandOverTimes
	}),
	quantileColumns("overtaken", "", wording.Integer, func(s *measure.Summary) measure.Distribution {
		return s.Overtakes
	}),
	[]runColumn{
		lockColumn("overlaps", counted(func(s *measure.Summary) int { return len(s.Overlaps) })),
		lockColumn("most_waiting", counted(func(s *measure.Summary) int { return s.MostWaiting })),
		lockColumn("jain_grants", func(s *measure.Summary) string { return jainCell(s.JainGrants, s) }),
		lockColumn("jain_held", func(s *measure.Summary) string { return jainCell(s.JainHeld, s) }),
		lockColumn("contended_grants", counted(func(s *measure.Summary) int { return s.Handed })),
		columnFor(anySubject, "contended_requests", counted(func(s *measure.Summary) int { return s.Requests })),
		columnFor(anySubject, "contended_wake_ups", counted(func(s *measure.Summary) int { return s.WakeUps })),
		lockColumn("unfinished", counted(func(s *measure.Summary) int { return len(s.Unfinished) })),
		lockColumn("unfinished_greatest_s", func(s *measure.Summary) string { return longest(s.Unfinished) }),
		columnFor(anySubject, "utilization", func(s *measure.Summary) string { return utilization(s.Busy, s.Span) }),
		columnFor(anySubject, "steady", func(s *measure.Summary) string { return strconv.FormatBool(s.Steady) }),
		{"server", func(r *measure.SweepRun) string { return serverText(r.Profile, r.Real, r.Saturated) }},
		lockColumn("longest_overlap_s", func(s *measure.Summary) string {
			return wording.IfKnown(longest(s.Overlaps), s.MostHolders > 0)
		}),
		lockColumn("most_holders", func(s *measure.Summary) string {
			return wording.IfKnown(strconv.Itoa(s.MostHolders), s.MostHolders > 0)
		}),
		windowColumn("rounds", func(w *measure.Window) string { return strconv.Itoa(w.Rounds) }),
		windowColumn("littles_law", func(w *measure.Window) string {
			return ratio(w.Waited.Seconds(), w.Queued.Seconds(), 3)
		}),
		meanColumn("wait_mean_s", allWaits),
		meanColumn("reader_wait_mean_s", readers),
		meanColumn("writer_wait_mean_s", writers),
		lockColumn("starved", counted(func(s *measure.Summary) int { return s.Starved })),
		columnFor(loopsOnly, "takeovers", counted(func(s *measure.Summary) int { return s.Loop.Takeovers })),
		columnFor(loopsOnly, "longest_leaderless_s", func(s *measure.Summary) string { return longest(s.Loop.Leaderless) }),
		columnFor(loopsOnly, "longest_duty_gap_s", func(s *measure.Summary) string {
			return wording.IfKnown(wording.Seconds(int64(s.Loop.LongestGap)), s.Loop.LongestGap >= 0)
		}),
	},
)
