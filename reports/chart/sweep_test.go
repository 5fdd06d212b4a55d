package chart

import (
	"bytes"
	"encoding/csv"
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"gonum.org/v1/plot/vg"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/sample"
	"github.com/picklock-dev/picklock/reports/sweep"
)

// sweepOf is a sweep over clients of two locks with two seeds each. One run has failed, one has broken a guarantee.
func sweepOf(t testing.TB) []measure.SweepRun {
	t.Helper()
	var runs []measure.SweepRun
	for i, name := range []string{"some/queue", "some/polling"} {
		for _, clients := range []int{3, 6, 12} {
			for seed := range uint64(2) {
				summary := sampleOf(t, busy(clients, 40*clients+int(seed), name), "").Summary()
				summary.Requests, summary.WakeUps = summary.Handed*(1+i*clients), summary.Handed*(1-i)
				summary.Busy = summary.Span * time.Duration(1+i*clients) / 20
				runs = append(runs, measure.SweepRun{
					Profile: "some", Scenario: "busy", Implementation: name, Quantity: "clients", Value: strconv.Itoa(clients),
					Number: int64(clients), Clients: clients, Lease: time.Second, LatencyLow: time.Millisecond,
					LatencyHigh: 2 * time.Millisecond, Seed: seed + 1, Result: checker.Holds, Summary: summary,
				})
			}
		}
	}
	runs[1].Result, runs[1].Shown = checker.Violated, []string{"mutual-exclusion", "R1"}
	runs[1].Summary.Overlaps, runs[1].Summary.MostHolders = measure.Distribution{4e6}, 2
	runs[2].Summary, runs[2].Result, runs[2].Error = nil, "", "it stood still"
	return runs
}

// withRuns adds runs, and returns the totals for drawing.
func withRuns(all *sweep.Accumulator, runs []measure.SweepRun) *Sweep {
	for _, run := range runs {
		err := all.Add(run)
		if err != nil {
			panic(err) // there is no table to write
		}
	}
	return &Sweep{Totals: all.Totals()}
}

func totalsOf(runs []measure.SweepRun) *Sweep { return withRuns(&sweep.Accumulator{}, runs) }

func readSweep(text []byte) (*Sweep, error) {
	totals, err := sweep.Read(text)
	return &Sweep{Totals: totals}, err
}

func summaryOf(t *testing.T, totals *Sweep) [][]string {
	t.Helper()
	var text bytes.Buffer
	err := totals.WriteSummary(&text)
	if err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(&text).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

func TestEveryMetricHasAFigure(t *testing.T) {
	if !slices.Equal(SweepKinds(), sweep.MetricNames()) {
		t.Errorf("the figures are %q, and the metrics %q", SweepKinds(), sweep.MetricNames())
	}
}

func TestSweepPlots(t *testing.T) {
	long.ForChange(t)
	runs := sweepOf(t)
	for _, kind := range mutexKinds() {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			sameTwice(t, "sweep-"+kind, func() (*Figure, error) { return totalsOf(runs).Draw(kind) })
		})
	}
	f, err := totalsOf(runs).Draw("throughput")
	want := "Seeds 1-2, 12 runs, 1 unfinished and excluded, 1 with a violation of any property; configuration "
	if err != nil || !strings.Contains(f.CaptionWithMethod(), want) {
		t.Errorf("the caption does not say %q: %v", want, err)
	}
	// The order in which runs come must not matter within a lock.
	slices.Reverse(runs[:6])
	again, err := totalsOf(runs).Draw("throughput")
	if err != nil || !slices.EqualFunc(f.rows, again.rows, slices.Equal) {
		t.Errorf("in another order the data are others: %v", err)
	}
}

func TestSweepRefuses(t *testing.T) {
	failed := []measure.SweepRun{{
		Scenario: "x", Implementation: "y", Quantity: "clients", Value: "2", Number: 2, Error: "no",
	}}
	for _, kind := range append(SweepKinds(), "pie") {
		for _, runs := range [][]measure.SweepRun{nil, failed} {
			if _, err := totalsOf(runs).Draw(kind); err == nil || strings.Contains(err.Error(), "\n") {
				t.Errorf("%s: %v", kind, err)
			}
		}
	}
}

func TestSweepTable(t *testing.T) {
	runs := sweepOf(t)
	var text bytes.Buffer
	totals := sweep.Accumulator{Table: &text}
	for _, run := range runs {
		err := totals.Add(run)
		if err != nil {
			t.Fatal(err)
		}
	}
	sample.Golden(t, "sweep.csv", text.Bytes())
	rows, err := csv.NewReader(&text).ReadAll()
	if err != nil || len(rows) != len(runs)+1 {
		t.Fatalf("the table has %d rows: %v", len(rows), err)
	}
}

// TestPaper draws a figure as it stands in a column of a publication: as wide as that, with no caption, equal in every
// run, and also as PDF.
func TestPaper(t *testing.T) {
	figure, err := totalsOf(sweepOf(t)).Draw("requests")
	if err != nil {
		t.Fatal(err)
	}
	printed := figure.ForPaper(85*vg.Millimeter, "")
	width, _ := printed.size()
	if off := width - 85*vg.Millimeter; off > 1e-6 || off < -1e-6 {
		t.Errorf("it is %.3f mm wide", width/vg.Millimeter)
	}
	var svg, pdf, again bytes.Buffer
	if err := errors.Join(printed.WriteSVG(&svg), printed.WritePDF(&pdf), printed.WritePDF(&again)); err != nil {
		t.Fatal(err)
	}
	sample.Golden(t, "sweep-requests-paper.svg", svg.Bytes())
	if strings.Contains(svg.String(), "Seeds 1-2") {
		t.Error("there is a caption")
	}
	if !bytes.HasPrefix(pdf.Bytes(), []byte("%PDF-")) || !bytes.Equal(pdf.Bytes(), again.Bytes()) {
		t.Error("the PDF is none, or another one each time")
	}
}

// TestEqualCurves draws two locks that measure the same as one curve with both names.
func TestEqualCurves(t *testing.T) {
	runs := sweepOf(t)
	runs[8].Summary = nil // as runs[2], since points that rest on different numbers of runs are not equal
	// Nor are points with different marks.
	runs[7].Summary.MostHolders = runs[1].Summary.MostHolders
	for _, r := range runs {
		if r.Implementation == "some/queue" {
			r.Implementation = "some/twin"
			runs = append(runs, r)
		}
	}
	for kind, want := range map[string]string{
		"requests": "some/queue = some/twin", "wait": "some/queue = some/polling = some/twin",
	} {
		figure, err := totalsOf(runs).Draw(kind)
		if err != nil {
			t.Fatal(err)
		}
		if got := figure.series[0].name; got != want {
			t.Errorf("%s has the curve %q, want %q", kind, got, want)
		}
	}
}

func TestViolatedCaptionCountsWhatIsDrawn(t *testing.T) {
	runs := sweepOf(t)
	runs[7].Result, runs[7].Shown = checker.Violated, []string{"liveness"}
	for i := range runs {
		runs[i].Find = "R1"
	}
	f, err := totalsOf(runs).Draw("violated")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(f.method, "1 of 5 for some/queue; 0 of 6 for some/polling") ||
		strings.Contains(f.CaptionWithMethod(), "violation") {
		t.Errorf("caption: %s", f.CaptionWithMethod())
	}
	if !strings.Contains(f.y.label, "R1") {
		t.Errorf("axis: %s", f.y.label)
	}
	if a, b := f.series[1].lines[0][0], f.series[3].lines[0][0]; a.X != 3 || b.X != 3 {
		t.Errorf("the error bars of 3 clients stand at %v and %v", a.X, b.X)
	}
}

func TestOnlyAnAxisThatIsNotToScaleHasPointsSideBySide(t *testing.T) {
	runs := sweepOf(t)
	for i := range runs {
		runs[i].Number = map[int]int64{3: 0, 6: 1, 12: 1000}[runs[i].Clients]
	}
	f := drawnKind(t, sweep.Violated, totalsOf(runs))
	if a, b := f.series[1].lines[0][0], f.series[3].lines[0][0]; a.X == b.X {
		t.Errorf("the error bars of both locks stand at %v on the axis %q", a.X, f.x.label)
	}
}

func TestEqualLinesAreJoinedOnlyWithinOneFinding(t *testing.T) {
	runs := sweepOf(t)
	runs = slices.DeleteFunc(runs, func(r measure.SweepRun) bool { return r.Summary == nil || r.Clients != 3 })
	for i := range runs {
		runs[i].Find, runs[i].Shown = "clobber,mutual-exclusion", []string{"clobber", "mutual-exclusion"}
	}
	var names []string
	for _, entry := range slices.Concat(drawnKind(t, sweep.Violated, totalsOf(runs)).legend()...) {
		names = append(names, entry.name)
	}
	want := []string{"some/queue = some/polling: overwrites", "some/queue = some/polling: overlaps"}
	if !slices.Equal(names, want) {
		t.Errorf("the legend reads %q, want %q", names, want)
	}
}

func TestLegendIsComplete(t *testing.T) {
	name := "redis/getset-repaired = redis/getset-repaired!loser-writes = redis/setnx-px = " + strings.Repeat("é", 90)
	for _, width := range []vg.Length{50, 85, 180} {
		f := (&Figure{series: []series{{name: name}, {name: "last"}}}).ForPaper(width*vg.Millimeter, "")
		shown := ""
		for _, row := range f.legend() {
			var used vg.Length
			for _, s := range row {
				shown, used = shown+s.name, s.left+s.legendWidth()
			}
			if used > f.inner() {
				t.Errorf("%v mm: a row is %v wide, the figure %v", width, used, f.inner())
			}
		}
		if strings.ReplaceAll(shown, " ", "") != strings.ReplaceAll(name, " ", "")+"last" {
			t.Errorf("%v mm: the legend reads %q", width, shown)
		}
	}
}

func TestSweepSummary(t *testing.T) {
	totals := totalsOf(sweepOf(t))
	var text, data bytes.Buffer
	totals.WriteText(&text)
	if err := totals.WriteSummary(&data); err != nil {
		t.Fatal(err)
	}
	sample.Golden(t, "sweep-summary.txt", text.Bytes())
	sample.Golden(t, "sweep-summary.csv", data.Bytes())
}
