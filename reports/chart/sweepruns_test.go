package chart

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/reports/stats"
	"github.com/picklock-dev/picklock/reports/sweep"
)

// sparseRuns varies clients and work with four seeds. With 4 clients only two runs have contended grants at 1ms of
// work, and none at 9ms. The runs differ in length, so that a mean of ratios is not the ratio of the sums.
func sparseRuns() []measure.SweepRun {
	var runs []measure.SweepRun
	for _, work := range []string{"1ms", "9ms"} {
		for _, clients := range []int{2, 4} {
			for seed := 1; seed <= 4; seed++ {
				summary := &measure.Summary{
					Span: time.Duration(seed) * time.Second, Got: 12, Handed: seed, Requests: 12, JainGrants: stats.JainScale,
					Waits: measure.Distribution{int64(clients) * 1e6},
				}
				if clients == 4 && (seed > 2 || work == "9ms") {
					summary.Requests = 0
				}
				runs = append(runs, measure.SweepRun{
					Scenario: "sparse", Implementation: "some/lock", Quantity: "clients", Value: strconv.Itoa(clients),
					Number: int64(clients), Besides: "work=" + work, Clients: clients, Lease: time.Second,
					LatencyLow: time.Millisecond, LatencyHigh: 2 * time.Millisecond, Seed: uint64(seed), Result: checker.Holds,
					Summary: summary, Profile: "mine", BusyProfile: true, RoundTrip: 3151 * time.Microsecond,
					Workload: &measure.Workload{
						Work: []string{work}, Think: []string{"2ms..20ms"}, Options: map[string]string{"interval": "100ms"},
					},
				})
			}
		}
	}
	runs[0].Result, runs[0].Shown = checker.Violated, []string{"mutual-exclusion"}
	return runs
}

func sparseSweep() *Sweep { return totalsOf(sparseRuns()) }

func column(rows [][]string, name string) (cells []string) {
	for _, row := range rows[1:] {
		cells = append(cells, row[slices.Index(rows[0], name)])
	}
	return cells
}

// drawnTexts lists what a figure writes when it is 85 mm wide.
func drawnTexts(f *Figure) (texts []string) {
	var canvas recorder.Canvas
	f.ForPaper(85*vg.Millimeter, "").draw(&canvas)
	for _, action := range canvas.Actions {
		if text, is := action.(*recorder.FillString); is {
			texts = append(texts, text.String)
		}
	}
	return texts
}

func TestTableAndPlotAgreeAndCountTheirRuns(t *testing.T) {
	totals := sparseSweep()
	f, err := totals.Draw(sweep.Requests)
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	totals.WriteText(&text)
	for what, test := range map[string]struct{ got, want []string }{
		"plotted":      {column(f.rows, "requests_per_grant"), []string{"6.250000", "9.000000", "6.250000"}},
		"plotted runs": {column(f.rows, "runs"), []string{"4", "2", "4"}},
		"summary":      {column(summaryOf(t, totals), "requests_per_grant"), []string{"6.25", "9.00", "6.25", ""}},
		"summary runs": {column(summaryOf(t, totals), "requests_per_grant_runs"), []string{"4", "2", "4", "0"}},
		"throughput":   {column(summaryOf(t, totals), "grants_per_s"), []string{"6.25", "6.25", "6.25", "6.25"}},
	} {
		if !slices.Equal(test.got, test.want) {
			t.Errorf("%s: got %q, want %q", what, test.got, test.want)
		}
	}
	if !strings.Contains(text.String(), "9.00 (2)") || !slices.Contains(drawnTexts(f), "2 runs") ||
		!strings.Contains(f.caption, "no run has a value for 1 point") {
		t.Errorf("the missing runs do not show in\n%s\n%q\n%s", &text, drawnTexts(f), f.caption)
	}
}

func TestCaptionGivesTheConditions(t *testing.T) {
	var saved bytes.Buffer
	if err := sparseSweep().Save(&saved); err != nil {
		t.Fatal(err)
	}
	totals, err := readSweep(saved.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	f, err := totals.Draw(sweep.Throughput)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"Workload: think time 2 to 20 ms; one-way latency 1 to 2 ms; lease 1 s.", "interval=100ms", "busy machine",
		"3.151 ms",
	} {
		if !strings.Contains(f.CaptionWithMethod(), want) {
			t.Errorf("the method lacks %q: %s", want, f.CaptionWithMethod())
		}
	}
	if !strings.Contains(f.Caption(), "busy machine") || strings.Contains(f.Caption(), "interval=") {
		t.Errorf("want the doubt and no shared options in the caption: %s", f.Caption())
	}
}

func TestHeatMaps(t *testing.T) {
	maps := sparseSweep().HeatMaps()
	for name, wanted := range map[string][]string{
		"violated-map": {"0 %", "25 %", "50 %", "100 %", "0 of 4", "1 of 4"},
		"requests-map": {"6.25", "2 runs", "no value"},
	} {
		texts := drawnTexts(maps[slices.IndexFunc(maps, func(f NamedFigure) bool { return f.Name == name })].Figure)
		for _, want := range wanted {
			if !slices.Contains(texts, want) || slices.Contains(texts, "-0 %") {
				t.Errorf("%s shows %q, want %q among them", name, texts, want)
			}
		}
	}
	for share, want := range map[float64]string{0: "0 %", 0.001: "<1 %", 0.07: "7 %", 0.999: ">99 %", 1: "100 %"} {
		if got := shareText(share); got != want {
			t.Errorf("%v is %q, want %q", share, got, want)
		}
	}
}

func TestEveryPointAgainstThroughputIsLabelled(t *testing.T) {
	f, err := totalsOf(sweepOf(t)[6:]).Draw("wait-throughput")
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"3", "6", "12"} {
		if !slices.Contains(drawnTexts(f), want) {
			t.Errorf("no point is labelled %s: %q", want, drawnTexts(f))
		}
	}
}

// placeGlyph notes where it is drawn.
type placeGlyph struct{ places *[]vg.Point }

func (g placeGlyph) DrawGlyph(_ *draw.Canvas, _ draw.GlyphStyle, at vg.Point) {
	*g.places = append(*g.places, at)
}

func TestMarksDoNotCoverEachOther(t *testing.T) {
	var places []vg.Point
	mark := looseMark{plotter.XY{X: 1, Y: 0.5}, []draw.GlyphStyle{glyph(black, markRadius, placeGlyph{&places})}}
	drawnTexts(&Figure{x: shareAxis(""), y: shareAxis(""), loose: annotations{marks: []looseMark{mark, mark, mark}}})
	if len(places) != 3 {
		t.Fatalf("%d marks are drawn", len(places))
	}
	for i := 1; i < len(places); i++ {
		if places[i].Y != places[0].Y || places[i-1].X-places[i].X < 2*markRadius {
			t.Errorf("three marks at the right edge are drawn at %v", places)
		}
	}
}

func TestMissingGlyphs(t *testing.T) {
	for label, want := range map[string]string{
		"Zürich $x$": "", "Ж": `the PDF cannot show "Ж"`,
		"锁": `the PNG cannot show "锁", and the PDF cannot show "锁"`,
	} {
		totals := totalsOf(sweepOf(t))
		totals.Labels = map[string]string{"some/queue": label}
		if f, err := totals.Draw(sweep.Requests); err != nil || f.MissingGlyphs() != want {
			t.Errorf("%s: got %q (%v), want %q", label, f.MissingGlyphs(), err, want)
		}
	}
}
