package chart

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/reports/sweep"
)

func TestAxisOfVariedValuesHasItsUnit(t *testing.T) {
	for _, c := range []struct{ varied, values, label, ticks string }{
		{"work", "0.5 leases,1 lease,2.5 leases", "work per critical section (leases)", "0.5,1,2.5"},
		{"drift c2", "0,200,900ppm", "c2's clock drift (ppm)", "0,200,900"},
		{"drift server", "-1%,0,0.5%", "the server's clock drift (%)", "-1,0,0.5"},
		{"drop ?% of c1-redis", "1,5", "packet loss (%)", "1,5"},
		{"latency", "200us,1ms..3ms,5ms", "one-way latency (ms)", "0.2,1 to 3,5"},
		{"pause c1 for ?ms at 1 lease", "0,2000", "length of c1's pause (s)", "0,2"},
		{"think", "1m,90s,8m", "think time (min)", "1,1.5,8"},
		{"lease", "1us,1h", "lease", "1 µs,3600 s"},
		{"maybe ?/4 crash c1 at 1s", "1,3", "probability of c1's crash", "1/4,3/4"},
		{"maybe ? crash c1 at 1s", "1/4,1/2", "probability of c1's crash", "1/4,1/2"},
		{"retry", "off,1ms", "retry", "off,1 ms"},
	} {
		var values []sweepValue
		for text := range strings.SplitSeq(c.values, ",") {
			values = append(values, sweepValue{text: text})
		}
		labels := totalsOf(nil).valueLabels(c.varied, values)
		label, ticks := ordinalAxis(labels).label, strings.Join(labels.ticks, ",")
		if label != c.label || ticks != c.ticks {
			t.Errorf("%s=%s: the axis is %q with %s, want %q with %s", c.varied, c.values, label, ticks, c.label, c.ticks)
		}
	}
}

func TestAxisToScaleHasOneRowOfLabels(t *testing.T) {
	var values []sweepValue
	for i := range int64(20) {
		values = append(values, sweepValue{text: (time.Duration(i+100) * time.Millisecond).String(), number: i + 100})
	}
	x, _ := quantityAxis(labelsOf("work", "work", values), values, Linear)
	ticks := spaced{x, 240}.Ticks(x.low, x.high)
	if (spaced{x, 240}).extraHeight() != 0 || ticks[0].Label != "100" || ticks[19].Label != "119" {
		t.Errorf("the ticks are %v, want one row with both ends", ticks)
	}
}

func TestUnsafePointsAreDrawnAtTheirValues(t *testing.T) {
	for _, grants := range []int{1, 5000} {
		f := drawnKind(t, sweep.Throughput, totalsOf(spoiledSweep(violating(grants, "mutual-exclusion"))))
		if got, want := markedAs(f, sweep.UnsafeFlaw), (plotter.XYs{{X: 8, Y: float64(grants)}}); !slices.Equal(got, want) {
			t.Errorf("the point is at %v, want %v", got, want)
		}
	}
}

func TestFormulasOfASweepTakeLabels(t *testing.T) {
	totals := rareOverlaps(nil)
	for _, text := range []string{"x/100", "x/200"} {
		err := totals.Predict(text)
		if err != nil {
			t.Fatal(err)
		}
	}
	totals.Labels = map[string]string{"predicted2": "half as many"}
	texts := drawnTexts(drawnKind(t, sweep.Violated, totals))
	if !slices.Contains(texts, "predicted: x/100") || !slices.Contains(texts, "half as many") {
		t.Errorf("the figure has %q", texts)
	}
}

func TestPhaseDiagramTakesAnyFormula(t *testing.T) {
	for text, visible := range map[string]bool{"1s/work - 1": true, "1s/(1 + drift c1)": true, "y + 5": false} {
		phase := &Phase{
			X: PhaseAxis{Name: "drift c1"}, FractionalX: true, UnitX: "%", Y: PhaseAxis{Name: "work", Duration: true},
			Cells: []PhaseCell{{X: 0, Y: 5e8, Seeds: 1}, {X: 50e9, Y: 9e8, Seeds: 1, Violated: 1}},
		}
		err := phase.Predict(text, "", "drift c1", "work")
		if err != nil {
			t.Fatal(err)
		}
		f, err := PhasePlot(phase)
		if err != nil {
			t.Fatal(err)
		}
		parts := f.series[len(f.series)-1].lines
		if (len(parts) == 1) != visible || (f.warning == "") != visible {
			t.Fatalf("%s has %d parts, and the warning %q", text, len(parts), f.warning)
		}
		for _, p := range slices.Concat(parts...) {
			if math.Abs(p.Y*(1+p.X/100)-1) > 1e-9 || f.x.confined(p.X) != p.X || f.y.confined(p.Y*(1-1e-9)) > p.Y {
				t.Errorf("%s passes through %v", text, p)
			}
		}
		checkLayout(t, text, f.ForPaper(85*vg.Millimeter, ""))
		if phase.Predict("x*y", "", "drift c1", "work") == nil {
			t.Error("a formula of both quantities is accepted")
		}
	}
}

func TestAnExtremeDoesNotSqueezeTheBoxes(t *testing.T) {
	times := measure.Distribution{0}
	for i := range int64(100) {
		times = append(times, 7e6+1e3*i)
	}
	summary := &measure.Summary{Span: time.Second, HandOverTimes: times}
	run := measure.SweepRun{Implementation: "some/lock", Summary: summary}
	for _, scale := range []Scale{"", Linear} {
		totals := totalsOf([]measure.SweepRun{run})
		totals.YScale = scale
		f := drawnKind(t, "handoff", totals)
		box := f.series[1].areas[0]
		if share := f.x.fraction(box.right) - f.x.fraction(box.left); share < 0.3 || len(f.loose.labels) != 1 {
			t.Errorf("the box has %.2f of the axis, and the labels are %v", share, f.loose.labels)
		}
		if f.x.logarithmic != (scale == "") {
			t.Errorf("with the scale %q, the axis is logarithmic: %v", scale, f.x.logarithmic)
		}
		checkInPrint(t, "handoff", f)
	}
}

func TestShortOverlapIsEnlarged(t *testing.T) {
	for length, want := range map[time.Duration]bool{time.Millisecond: true, time.Second: false} {
		d := &holding{machines: []string{"c1", "c2"}, to: 10 * time.Second}
		d.marks = []mark{
			{kind: claimed, to: 8*time.Second + length},
			{kind: claimed, lane: 1, from: 8 * time.Second, to: d.to},
			{kind: overlap, lane: -1, from: 8 * time.Second, to: 8*time.Second + length},
		}
		f := &Figure{x: timeAxis(d.from, d.to), y: laneAxis(d.machines), height: 220}
		f.series = d.series(f.y, beliefs)
		f.detail = d.enlarged(f, beliefs)
		if (f.detail != nil) != want {
			t.Fatalf("an overlap of %v is enlarged: %v", length, !want)
		}
		if want && length.Seconds() < (f.detail.x.high-f.detail.x.low)/10 {
			t.Errorf("the panel reaches from %v to %v", f.detail.x.low, f.detail.x.high)
		}
		swatch := f.series[len(f.series)-1].parts
		if len(swatch) != 2 || swatch[0].fill != clients[0] || swatch[1].fill != clients[1] {
			t.Errorf("the legend has the colours %v", swatch)
		}
		checkInPrint(t, "holders", f)
	}
}

func TestSharesOverEqualStepsHaveALinearAxis(t *testing.T) {
	if drawnKind(t, sweep.Violated, rareOverlaps(nil)).x.logarithmic {
		t.Error("2, 4 and 6 clients are on a logarithmic axis")
	}
	if !drawnKind(t, sweep.Violated, totalsOf(spoiledSweep(violating(9, "clobber")))).x.logarithmic {
		t.Error("2, 4 and 8 clients are on a linear axis")
	}
}
