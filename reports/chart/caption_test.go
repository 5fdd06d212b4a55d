package chart

import (
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/reports/sweep"
)

func expectInCaption(t *testing.T, f *Figure, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(f.Caption(), part) {
			t.Errorf("the caption lacks %q: %s", part, f.Caption())
		}
	}
}

func TestEveryCaptionNamesItsOneLock(t *testing.T) {
	runs := slices.DeleteFunc(sweepOf(t), func(r measure.SweepRun) bool { return r.Implementation != "some/queue" })
	for _, labels := range []map[string]string{nil, {"some/queue": "Mine"}} {
		totals := totalsOf(runs)
		totals.Labels = labels
		for _, kind := range mutexKinds() {
			expectInCaption(t, drawnKind(t, kind, totals), "some/queue")
		}
	}
}

func TestCaptionHasTheFormulasBehindLabels(t *testing.T) {
	totals := rareOverlaps(nil)
	totals.Labels = map[string]string{"predicted": "model"}
	if err := totals.Predict("x * latency / 40ms"); err != nil {
		t.Fatal(err)
	}
	if err := totals.SetAxis("rivals=clients - 1"); err != nil {
		t.Fatal(err)
	}
	const axis = "The horizontal axis is clients - 1, for clients = 2, 4, 6."
	expectInCaption(t, drawnKind(t, sweep.Violated, totals), axis,
		`The curve "model" is the prediction x * latency / 40ms, where x = clients and latency = one-way latency.`)
	expectInCaption(t, totals.HeatMaps()[0].Figure, axis)

	phase := &Phase{
		X: PhaseAxis{Name: "offset"}, Y: PhaseAxis{Name: "TTL"},
		Cells: []PhaseCell{{X: 1, Y: 1, Seeds: 1}, {X: 4, Y: 2, Seeds: 1}},
	}
	if err := phase.Predict("2*lease", "model", "skew", "lease"); err != nil {
		t.Fatal(err)
	}
	f, err := PhasePlot(phase)
	if err != nil {
		t.Fatal(err)
	}
	expectInCaption(t, f, `The curve "model" is the prediction offset = 2*lease, where lease = TTL.`)
}

func TestHeatMapAndLinesRunTheSameWay(t *testing.T) {
	totals := rareOverlaps(nil)
	if err := totals.SetAxis("12/clients"); err != nil {
		t.Fatal(err)
	}
	heatMap := totals.HeatMaps()[0].Figure
	for _, f := range []*Figure{drawnKind(t, sweep.Violated, totals), heatMap} {
		var labels []string
		for _, tick := range f.x.ticks.Ticks(f.x.low, f.x.high) {
			labels = append(labels, tick.Label)
		}
		if want := []string{"2", "3", "6"}; !slices.Equal(labels, want) {
			t.Errorf("%s has the ticks %q, want %q", f.title, labels, want)
		}
	}
	cells := make([]string, 3)
	for _, cell := range heatMap.series {
		cells[int(cell.texts[0].at.X)] = cell.texts[0].text
	}
	if want := []string{"6 %", "4 %", "2 %"}; !slices.Equal(cells, want) {
		t.Errorf("the cells are %q from the left, want %q", cells, want)
	}
}

func TestTablesHaveTheLockAndEachQuantity(t *testing.T) {
	runs := sparseRuns()
	for i := range runs {
		runs[i].Summary.HandOverTimes = measure.Distribution{1e6}
	}
	for _, kind := range []string{sweep.Throughput, "wait-throughput", "wait-cdf", "wait-tail", "handoff"} {
		rows := drawnKind(t, kind, totalsOf(runs)).rows
		locks, work := slices.Compact(column(rows, "implementation")), slices.Compact(column(rows, "work"))
		if !slices.Equal(locks, []string{"some/lock"}) || !slices.Equal(work, []string{"1ms", "9ms"}) {
			t.Errorf("%s has the locks %q and the work %q", kind, locks, work)
		}
	}
}
