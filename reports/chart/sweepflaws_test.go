package chart

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/reports/sweep"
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

func drawnKind(t *testing.T, kind string, totals *Sweep) *Figure {
	t.Helper()
	f, err := totals.Draw(kind)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func markedAs(f *Figure, as *sweep.Flaw) (places plotter.XYs) {
	for _, s := range f.series {
		if s.name == flawMarks[as].legend {
			places = append(places, s.dots...)
		}
	}
	return places
}

func TestFlawedPointsAreMarked(t *testing.T) {
	stall := &measure.Window{Rounds: 10, Cut: measure.CutByStall}
	for name, c := range map[string]struct {
		spoil func(*measure.SweepRun)
		want  []*sweep.Flaw
	}{
		"sound":           {func(*measure.SweepRun) {}, nil},
		"two holders":     {violating(80, "mutual-exclusion", "R1"), []*sweep.Flaw{sweep.UnsafeFlaw}},
		"excused overlap": {func(r *measure.SweepRun) { r.Summary.MostHolders = 2 }, []*sweep.Flaw{sweep.UnsafeFlaw}},
		"lost wake-up":    {violating(80, "lost-wakeup"), []*sweep.Flaw{sweep.StuckFlaw}},
		"stall":           {func(r *measure.SweepRun) { r.Summary.Window = stall }, []*sweep.Flaw{sweep.StuckFlaw}},
		"both":            {violating(80, "orphan", "resource"), []*sweep.Flaw{sweep.UnsafeFlaw, sweep.StuckFlaw}},
		"unfair":          {violating(80, "order"), []*sweep.Flaw{sweep.OtherFlaw}},
	} {
		totals := totalsOf(spoiledSweep(c.spoil))
		f := drawnKind(t, sweep.Throughput, totals).ForPaper(85*vg.Millimeter, "")
		for _, as := range []*sweep.Flaw{sweep.UnsafeFlaw, sweep.StuckFlaw, sweep.OtherFlaw} {
			var want plotter.XYs
			if slices.Contains(c.want, as) {
				want = plotter.XYs{{X: 8, Y: 80}}
			}
			if got := markedAs(f, as); !slices.Equal(got, want) {
				t.Errorf("%s: marked as %s at %v, want %v", name, as.Word, got, want)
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
		for _, kind := range []string{sweep.Throughput, "wait-throughput"} {
			f := drawnKind(t, kind, spoiled)
			if got, want := ends(f), ends(drawnKind(t, kind, sound)); got != want {
				t.Errorf("%s with %d grants: the axes are %v, want %v", kind, grants, got, want)
			}
			at := markedAs(f, sweep.StuckFlaw)[0]
			givesValue := func(l looseLabel) bool { return l.at == at && strings.HasPrefix(l.text, "["+strconv.Itoa(grants)) }
			inside := f.x.low < at.X && at.X < f.x.high && f.y.low < at.Y && at.Y < f.y.high
			if !inside || !slices.ContainsFunc(f.loose.labels, givesValue) {
				t.Errorf("%s with %d grants: the point is at %v, with the labels %v", kind, grants, at, f.loose.labels)
			}
		}
		heats := spoiled.HeatMaps()
		heat := heats[slices.IndexFunc(heats, func(f NamedFigure) bool { return f.Name == "throughput-map spoiled" })]
		if texts := heat.series[2].texts; heat.scale.high != 80 || texts[len(texts)-1].text != sweep.StuckFlaw.Word {
			t.Errorf("%d grants: the map's scale ends at %v, and the cell has %v", grants, heat.scale.high, texts)
		}
	}
}

func TestMarkedBarsEndAtTheAxis(t *testing.T) {
	totals := totalsOf(append(spoiledSweep(violating(80, "lost-wakeup")), spoiledSweep(violating(0, "lost-wakeup"))...))
	totals.YScale = Linear
	f := drawnKind(t, sweep.Throughput, totals)
	isCut := func(s series) bool { return slices.Contains(s.uncapped, plotter.XY{X: 8, Y: f.y.high}) }
	if f.y.high > 90 || !slices.ContainsFunc(f.series, isCut) {
		t.Errorf("the axis ends at %v, want a bar that is cut just above 80", f.y.high)
	}
}

func TestFiguresOfAFailingLockShowItsValues(t *testing.T) {
	alone := spoiledSweep(violating(5000, "mutual-exclusion"))[3:]
	violating(3000, "mutual-exclusion")(&alone[1])
	if f := drawnKind(t, sweep.Throughput, totalsOf(alone)); f.y.high < 5000 || len(markedAs(f, sweep.UnsafeFlaw)) != 2 {
		t.Errorf("the axis ends at %v, with marks at %v", f.y.high, markedAs(f, sweep.UnsafeFlaw))
	}
	if f := drawnKind(t, sweep.Violated, totalsOf(alone)); markedAs(f, sweep.UnsafeFlaw) != nil || f.flaws != "" {
		t.Errorf("the plot of violations marks them: %s", f.flaws)
	}
}

func TestStoredRatesSayWhereTheyEnd(t *testing.T) {
	fresh := totalsOf(spoiledSweep(violating(80, "lost-wakeup")))
	for old, keys := range map[bool]string{false: `"view":"unexcused","spans_waits":true`, true: `"view":"unexcused"`} {
		totals := asFormat1(t, fresh, keys)
		f := drawnKind(t, sweep.Throughput, totals)
		if len(markedAs(f, sweep.StuckFlaw)) != 1 || strings.Contains(f.warning, "last hold") != old ||
			strings.Contains(f.method, "last hold") != old {
			t.Errorf("saved by an earlier release: %v; %s", old, f.Caption())
		}
	}
}

// mixedSweep has three seeds with about 80 grants per second at 8 clients. In a fourth, the lock is stuck there.
func mixedSweep(stuck func(*measure.SweepRun)) (runs []measure.SweepRun) {
	for _, grants := range []int{79, 80, 81} {
		runs = append(runs, spoiledSweep(func(r *measure.SweepRun) { r.Summary.Got = grants })...)
	}
	return append(runs, spoiledSweep(stuck)...)
}

func savedAndRead(t *testing.T, totals *Sweep) (*Sweep, error) {
	t.Helper()
	var saved bytes.Buffer
	if err := totals.Save(&saved); err != nil {
		t.Fatal(err)
	}
	return readSweep(saved.Bytes())
}

func TestStuckRunsAreNotAveraged(t *testing.T) {
	stall := func(r *measure.SweepRun) {
		r.Summary.Got, r.Summary.Window = 4, &measure.Window{Cut: measure.CutByStall}
	}
	for name, stuck := range map[string]func(*measure.SweepRun){"violation": violating(4, "lost-wakeup"), "stall": stall} {
		fresh := totalsOf(mixedSweep(stuck))
		read, err := savedAndRead(t, fresh)
		if err != nil {
			t.Fatal(err)
		}
		for _, totals := range []*Sweep{fresh, read} {
			totals.YScale = Linear
			f := drawnKind(t, sweep.Throughput, totals)
			for column, want := range map[string][]string{
				"figure": {"", "stuck"}, "grants_per_s": {"80.000000", "4.000000"}, "runs": {"3", "1"},
			} {
				if got := lastOf(f.rows, column, 2); !slices.Equal(got, want) {
					t.Errorf("%s: %s is %q, want %q", name, column, got, want)
				}
			}
			line, apart := f.series[2].lines[0], markedAs(f, sweep.StuckFlaw)
			if line[len(line)-1].Y != 80 || len(apart) != 1 || apart[0].Y != 4 || f.y.high > 90 {
				t.Errorf("%s: the line is %v, the marks are at %v, and the axis ends at %v", name, line, apart, f.y.high)
			}
			summary := summaryOf(t, totals)
			got := slices.Concat(lastOf(summary, "grants_per_s", 1), lastOf(summary, "stuck_runs", 2))
			if want := []string{"61.00", "0", "1"}; !slices.Equal(got, want) {
				t.Errorf("%s: the summary has %q, want %q", name, got, want)
			}
			heats := totals.HeatMaps()
			heat := heats[slices.IndexFunc(heats, func(f NamedFigure) bool { return f.Name == "throughput-map spoiled" })]
			if texts := heat.series[2].texts; texts[0].text != "80" || texts[1].text != "1 stuck" {
				t.Errorf("%s: the map's cell has %v", name, texts)
			}
			var table strings.Builder
			totals.WriteText(&table)
			if !regexp.MustCompile(`\n  8 +3 +80\.00 .*\n  8 stuck +1 +4\.00`).MatchString(table.String()) {
				t.Errorf("%s: the table is\n%s", name, &table)
			}
		}
	}
}

func lastOf(rows [][]string, name string, n int) []string {
	cells := column(rows, name)
	return cells[len(cells)-n:]
}

func TestShareOfViolationsCountsStuckRuns(t *testing.T) {
	f := drawnKind(t, sweep.Violated, totalsOf(mixedSweep(violating(4, "lost-wakeup"))))
	if got := lastOf(f.rows, "share_of_runs", 1)[0]; got != "0.250000" {
		t.Errorf("the share is %s, want one of four", got)
	}
}

func TestStuckRunsWithoutAValueKeepTheirMark(t *testing.T) {
	stall := func(r *measure.SweepRun) { r.Summary.Window = &measure.Window{Cut: measure.CutByStall} }
	if f := drawnKind(t, "wait", totalsOf(mixedSweep(stall))); len(markedAs(f, sweep.StuckFlaw)) != 1 {
		t.Errorf("the point of the working runs has the marks %v", markedAs(f, sweep.StuckFlaw))
	}
	f := drawnKind(t, "wait", totalsOf(spoiledSweep(stall)))
	if want := "spoiled (no value at 8: stuck)"; !slices.Contains(drawnTexts(f), want) {
		t.Errorf("the legend lacks %q: %q", want, drawnTexts(f))
	}
}

func TestStoredMeansSayThatTheyMayIncludeStuckRuns(t *testing.T) {
	totals := totalsOf(mixedSweep(violating(4, "lost-wakeup")))
	mixed := totals.Cells[len(totals.Cells)-1]
	mixed.Mixed, mixed.StuckRuns = nil, 0
	totals = asFormat1(t, totals, `"view":"unexcused","spans_waits":true`)
	f := drawnKind(t, sweep.Throughput, totals)
	if !strings.Contains(f.warning, "see them apart") || lastOf(summaryOf(t, totals), "stuck_runs", 1)[0] != "" {
		t.Errorf("the warning is %q, and the summary %q", f.warning, summaryOf(t, totals))
	}
}

func TestDamagedGroupsAreRefused(t *testing.T) {
	for name, damage := range map[string]func(*sweep.Cell){
		"no group":    func(c *sweep.Cell) { c.Mixed.Stuck.Measured = 0 },
		"other count": func(c *sweep.Cell) { c.StuckRuns = 2 },
		"other value": func(c *sweep.Cell) { c.Mixed.Working.Number = 9 },
	} {
		totals := totalsOf(mixedSweep(violating(4, "lost-wakeup")))
		damage(totals.Cells[len(totals.Cells)-1])
		if _, err := savedAndRead(t, totals); err == nil {
			t.Errorf("%s: it is read", name)
		}
	}
}
