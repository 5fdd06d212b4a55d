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

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
)

// spoiledSweep has two locks with equal results, except for the last run, which spoil changes.
func spoiledSweep(spoil func(*measure.SweepRun)) (runs []measure.SweepRun) {
	for _, lock := range []string{"sound", "spoiled"} {
		for _, clients := range []int{2, 4, 8} {
			runs = append(runs, measure.SweepRun{
				Implementation: lock, Quantity: "clients", Value: strconv.Itoa(clients), Number: int64(clients), Seed: 1,
				Besides: "work=1ms", Result: checker.Holds,
				Summary: &measure.Summary{Span: time.Second, Got: 10 * clients, Waits: measure.Distribution{1e6}},
			})
		}
	}
	spoil(&runs[len(runs)-1])
	return runs
}

func violating(grants int, shown ...string) func(*measure.SweepRun) {
	return func(r *measure.SweepRun) { r.Summary.Got, r.Result, r.Shown = grants, checker.Violated, shown }
}

func drawnKind(t *testing.T, kind string, totals *SweepTotals) *Figure {
	t.Helper()
	f, err := totals.Draw(kind)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func markedAs(f *Figure, as *flaw) (places plotter.XYs) {
	for _, s := range f.series {
		if s.name == as.legend {
			places = append(places, s.dots...)
		}
	}
	return places
}

func TestFlawedPointsAreMarked(t *testing.T) {
	stall := &measure.Window{Rounds: 10, Cut: measure.CutByStall}
	for name, c := range map[string]struct {
		spoil func(*measure.SweepRun)
		want  []*flaw
	}{
		"sound":           {func(*measure.SweepRun) {}, nil},
		"two holders":     {violating(80, "mutual-exclusion", "R1"), []*flaw{unsafeFlaw}},
		"excused overlap": {func(r *measure.SweepRun) { r.Summary.MostHolders = 2 }, []*flaw{unsafeFlaw}},
		"lost wake-up":    {violating(80, "lost-wakeup"), []*flaw{stuckFlaw}},
		"stall":           {func(r *measure.SweepRun) { r.Summary.Window = stall }, []*flaw{stuckFlaw}},
		"both":            {violating(80, "orphan", "resource"), []*flaw{unsafeFlaw, stuckFlaw}},
		"unfair":          {violating(80, "order"), []*flaw{otherFlaw}},
	} {
		totals := totalsOf(spoiledSweep(c.spoil))
		f := drawnKind(t, throughputKind, totals).ForPaper(85*vg.Millimeter, "")
		for _, as := range flaws {
			var want plotter.XYs
			if slices.Contains(c.want, as) {
				want = plotter.XYs{{X: 8, Y: 80}}
			}
			if got := markedAs(f, as); !slices.Equal(got, want) {
				t.Errorf("%s: marked as %s at %v, want %v", name, as.word, got, want)
			}
		}
		for _, f := range []*Figure{f, drawnKind(t, "wait-cdf", totals)} {
			if strings.Count(f.flaws, "spoiled at clients = 8") != len(c.want) || strings.Contains(f.flaws, "sound") {
				t.Errorf("%s: %s has the warning %q", name, f.title, f.flaws)
			}
		}
	}
}

func TestMarkedPointsSetNoScale(t *testing.T) {
	ends := func(f *Figure) [4]float64 { return [4]float64{f.x.low, f.x.high, f.y.low, f.y.high} }
	sound := totalsOf(spoiledSweep(func(*measure.SweepRun) {}))
	for _, grants := range []int{0, 5000} {
		spoiled := totalsOf(spoiledSweep(violating(grants, "lost-wakeup")))
		for _, kind := range []string{throughputKind, "wait-throughput"} {
			f := drawnKind(t, kind, spoiled)
			if got, want := ends(f), ends(drawnKind(t, kind, sound)); got != want {
				t.Errorf("%s with %d grants: the axes are %v, want %v", kind, grants, got, want)
			}
			at := markedAs(f, stuckFlaw)[0]
			givesValue := func(l looseLabel) bool { return l.at == at && strings.HasPrefix(l.text, "["+strconv.Itoa(grants)) }
			inside := f.x.low < at.X && at.X < f.x.high && f.y.low < at.Y && at.Y < f.y.high
			if !inside || !slices.ContainsFunc(f.loose.labels, givesValue) {
				t.Errorf("%s with %d grants: the point is at %v, with the labels %v", kind, grants, at, f.loose.labels)
			}
		}
		heats := spoiled.HeatMaps()
		heat := heats[slices.IndexFunc(heats, func(f NamedFigure) bool { return f.Name == "throughput-map spoiled" })]
		if texts := heat.series[2].texts; heat.scale.high != 80 || texts[len(texts)-1].text != stuckFlaw.word {
			t.Errorf("%d grants: the map's scale ends at %v, and the cell has %v", grants, heat.scale.high, texts)
		}
	}
}

func TestMarkedBarsEndAtTheAxis(t *testing.T) {
	totals := totalsOf(append(spoiledSweep(func(*measure.SweepRun) {}), spoiledSweep(violating(0, "lost-wakeup"))...))
	totals.YScale = Linear
	f := drawnKind(t, throughputKind, totals)
	isCut := func(s series) bool { return slices.Contains(s.uncapped, plotter.XY{X: 8, Y: f.y.high}) }
	if f.y.high > 90 || !slices.ContainsFunc(f.series, isCut) {
		t.Errorf("the axis ends at %v, want a bar that is cut just above 80", f.y.high)
	}
}

func TestFiguresOfAFailingLockShowItsValues(t *testing.T) {
	alone := spoiledSweep(violating(5000, "mutual-exclusion"))[3:]
	violating(3000, "mutual-exclusion")(&alone[1])
	if f := drawnKind(t, throughputKind, totalsOf(alone)); f.y.high < 5000 || len(markedAs(f, unsafeFlaw)) != 2 {
		t.Errorf("the axis ends at %v, with marks at %v", f.y.high, markedAs(f, unsafeFlaw))
	}
	if f := drawnKind(t, violatedKind, totalsOf(alone)); markedAs(f, unsafeFlaw) != nil || f.flaws != "" {
		t.Errorf("the plot of violations marks them: %s", f.flaws)
	}
}

func TestStoredRatesSayWhereTheyEnd(t *testing.T) {
	var saved bytes.Buffer
	if err := totalsOf(spoiledSweep(violating(80, "lost-wakeup"))).Save(&saved); err != nil {
		t.Fatal(err)
	}
	released := bytes.ReplaceAll(saved.Bytes(), []byte(`"spans_waits":true,`), nil)
	for old, text := range map[bool][]byte{false: saved.Bytes(), true: released} {
		totals, err := ReadSweep(text)
		if err != nil {
			t.Fatal(err)
		}
		f := drawnKind(t, throughputKind, totals)
		if len(markedAs(f, stuckFlaw)) != 1 || strings.Contains(f.flaws, "last hold") != old ||
			strings.Contains(f.caption, "last hold") != old {
			t.Errorf("saved by an earlier release: %v; %s", old, f.Caption())
		}
	}
}
