package chart

import (
	"fmt"
	"math"
	"slices"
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

// everyFigure has one figure of each kind.
func everyFigure(t *testing.T) map[string]*Figure {
	all := map[string]*Figure{}
	add := func(name string) func(*Figure, error) {
		return func(f *Figure, err error) {
			if err != nil {
				t.Fatal(name, err)
			}
			all[name] = f
		}
	}
	totals := totalsOf(sweepOf(t))
	for _, kind := range mutexKinds() {
		add("sweep " + kind)(totals.Draw(kind))
	}
	totals.Labels = map[string]string{"clients": strings.Repeat("a long label ", 9)}
	add("long label")(totals.Draw(sweep.Requests))
	for _, m := range sparseSweep().HeatMaps() {
		all[m.Name] = m.Figure
	}
	race, _ := getSetRace(t, 5)
	faulty := sampleOf(t, sample.Read(t, "all-faults").History, checker.Holds)
	add("faults")(DrawPlot(holdersKind, faulty))
	for _, kind := range PlotKinds() {
		switch kind {
		case clockKind:
			drifting := busy(3, 50, "some/queue")
			for i := range drifting.Events {
				e := &drifting.Events[i]
				e.Clock = time.Unix(0, 0).Add(e.Time + e.Time/10*time.Duration(e.Process/2))
			}
			add(kind)(DrawPlot(kind, sampleOf(t, drifting, checker.Holds)))
		case holdersKind, sequenceKind, overlapKind:
			add(kind)(DrawPlot(kind, race))
		default:
			add(kind)(DrawPlot(kind, sampleOf(t, busy(6, 90, "some/queue"), checker.Holds)))
		}
	}
	skew := PhaseAxis{Name: "skew c2", Duration: true}
	probes := []Probe{{Value: 1e8, Seeds: 9}, {Value: 1e9, Seeds: 2, Broke: true}}
	add("threshold")((&Threshold{X: skew, Probes: probes}).Figure())
	add("phase")(PhasePlot(&Phase{
		X: skew, Y: PhaseAxis{Name: "lease", Duration: true}, Predicted: &PhaseBound{Factor: 1, Formula: "skew c2 = lease"},
		Cells: []PhaseCell{{0, 1e9, 9, 0, 0}, {1e9, 1e9, 9, 4, 2}, {0, 2e9, 9, 0, 9}, {1e9, 2e9, 9, 9, 0}},
	}))
	curves := &Curves{XLabel: "seeds", YLabel: "known bugs found"}
	curves.Add("some/lock", 2, 3)
	curves.Add("some/lock", 1000, 1000)
	add("curves")(curves.Figure())
	return all
}

// checkLayout reports what is drawn at the edge or on another text, and each label that is not drawn in full.
func checkLayout(t *testing.T, name string, f *Figure) {
	t.Helper()
	const clearance = 0.7 * vg.Millimeter
	ink := &inkCanvas{turn: 1}
	f.draw(ink)
	width, height := f.size()
	inside := func(r vg.Rectangle) bool {
		return min(r.Min.X, r.Min.Y, width-r.Max.X, height-r.Max.Y) >= clearance
	}
	for _, shape := range ink.shapes[1:] {
		if !inside(shape) {
			t.Errorf("%s: a shape at %v is at the edge of %v by %v", name, shape, width, height)
		}
	}
	for i, text := range ink.texts {
		if !inside(text) {
			t.Errorf("%s: %q at %v is at the edge of %v by %v", name, ink.words[i], text, width, height)
		}
		if overlaps(text, ink.texts[:i]) > 0 {
			t.Errorf("%s: %q lies on another text", name, ink.words[i])
		}
	}
	drawn := strings.Join(strings.Fields(strings.Join(ink.words, " ")), "")
	for label, times := range requiredLabels(f) {
		if strings.Count(drawn, strings.Join(strings.Fields(label), "")) < times {
			t.Errorf("%s: the label %q is missing", name, label)
		}
	}
	if f.x.labelRows > 0 {
		for _, tick := range f.x.ticks.Ticks(f.x.low, f.x.high) {
			if !slices.Contains(ink.words, tick.Label) {
				t.Errorf("%s: the value %q has no label", name, tick.Label)
			}
		}
	}
	legend := f.legend()
	for _, row := range legend {
		for i, e := range row {
			if e.left != legend[0][i].left || i > 0 && e.left < row[i-1].left+row[i-1].legendWidth() {
				t.Errorf("%s: the legend's %q is out of its column", name, e.name)
			}
		}
	}
}

// requiredLabels counts the texts that a figure must show.
func requiredLabels(f *Figure) map[string]int {
	labels := map[string]int{f.y.label: 1}
	if len(wrapName(f.x.label, f.inner()/2)) == 1 { // the lines of a longer one are drawn from the bottom up
		labels[f.x.label] = 1
	}
	for _, s := range f.series {
		labels[s.name] = 1
		for _, cell := range s.texts {
			if !cell.optional && cell.narrow == "" {
				labels[cell.text]++
			}
		}
	}
	for _, label := range f.loose.labels {
		if label.rank != innerLabel {
			labels[label.text]++
		}
	}
	if f.y.lanes || f.y.labelRows > 0 {
		for _, tick := range f.y.ticks.Ticks(f.y.low, f.y.high) {
			labels[tick.Label] = 1
		}
	}
	return labels
}

// checkInPrint checks a figure at the widths of one and two columns, with its own height and with the least.
func checkInPrint(t *testing.T, name string, f *Figure) {
	t.Helper()
	for _, width := range []vg.Length{85, 180} {
		printed := f.ForPaper(width*vg.Millimeter, "")
		checkLayout(t, fmt.Sprintf("%s, %v mm", name, width), printed)
		checkLayout(t, fmt.Sprintf("%s, %v mm, lowest", name, width), printed.WithoutNotes().WithHeight(1))
	}
}

func TestLayoutInPrint(t *testing.T) {
	for name, f := range everyFigure(t) {
		checkInPrint(t, name, f)
	}
}

var sixLocks = []string{
	"redis/getset", "redis/getset-classic", "redis/getset-repaired", "zk/fair", "zk/fair-repaired", "zk/polling",
}

// crowdedSweep has an axis that is not to scale. Its locks lie close together, and some runs are unsafe or stuck.
func crowdedSweep(t *testing.T, locks []string, besides ...string) *Sweep {
	measured := sampleOf(t, busy(4, 160, ""), "").Summary()
	var runs []measure.SweepRun
	for i, lock := range locks {
		for _, other := range besides {
			for k, value := range []string{"-100ms", "0s", "1ms", "5ms", "20ms", "100ms", "300ms"} {
				skew, _ := time.ParseDuration(value)
				for seed := range 3 {
					m := *measured
					m.Got, m.Requests, m.WakeUps, m.Busy = m.Got+9*k+4*i+seed, m.Handed*(2+i+k), m.Handed*i+k, m.Span/9
					m.Waits = slices.Clone(m.Waits)
					for w := range m.Waits {
						m.Waits[w] += m.Waits[w] * int64(i+k) / 4
					}
					run := measure.SweepRun{
						Scenario: "crowded", Implementation: lock, Quantity: "skew c2", Value: value, Number: int64(skew),
						Besides: other, Seed: uint64(seed + 1), Result: checker.Holds, Summary: &m, Profile: "some",
					}
					if seed == 0 && i%3 == 0 && k%3 == 0 {
						run.Result, run.Shown, m.Got = checker.Violated, []string{"lost-wakeup"}, 2+i
					} else if seed == 1 && i < 3 && k > 3 {
						run.Result, run.Shown = checker.Violated, []string{"mutual-exclusion"}
						m.Overlaps, m.MostHolders = measure.Distribution{int64(4+i) * 1e6}, 2
					}
					runs = append(runs, run)
				}
			}
		}
	}
	return totalsOf(runs)
}

func TestLayoutWithOneLockAndWithSix(t *testing.T) {
	long.ForChange(t)
	race, _ := getSetRace(t, 5)
	for _, locks := range [][]string{sixLocks[:1], sixLocks} {
		name := func(kind string) string { return fmt.Sprintf("%s of %d", kind, len(locks)) }
		totals := crowdedSweep(t, locks, "")
		for _, kind := range mutexKinds() {
			checkInPrint(t, name("sweep "+kind), drawnKind(t, kind, totals))
		}
		var busyRuns, races []Sample
		for _, lock := range locks {
			renamed := *race.History
			renamed.Header.Implementation = lock
			races = append(races, sampleOf(t, &renamed, checker.Violated))
			busyRuns = append(busyRuns, sampleOf(t, busy(6, 90, lock), checker.Holds))
		}
		for kind, samples := range map[string][]Sample{
			"wait": busyRuns, "handoff": busyRuns, "fairness": busyRuns, overlapKind: races,
		} {
			f, err := DrawPlot(kind, samples...)
			if err != nil {
				t.Fatal(err)
			}
			checkInPrint(t, name(kind), f)
		}
	}
	for _, m := range crowdedSweep(t, sixLocks[:1], "work=1ms", "work=10ms", "work=100ms").HeatMaps() {
		checkInPrint(t, m.Name, m.Figure)
	}
}

func TestEveryValueOfAnOrdinalAxisHasItsLabel(t *testing.T) {
	for _, n := range []int{2, 6, 13, 40} {
		var values []sweepValue
		for i := range n {
			values = append(values, sweepValue{text: fmt.Sprint(i*i*i, "ms"), number: int64(i * i * i)})
		}
		f := &Figure{x: ordinalAxis(labelsOf("skew", "skew", values)), y: shareAxis("runs")}
		checkLayout(t, fmt.Sprint(n, " values"), f.ForPaper(85*vg.Millimeter, ""))
	}
}

func TestCrowdedFiguresAreRecognized(t *testing.T) {
	f := crowdedSweep(t, sixLocks[:1], "work=1ms", "work=9ms").HeatMaps()[2]
	narrow, wide := f.ForPaper(50*vg.Millimeter, ""), f.ForPaper(180*vg.Millimeter, "")
	if !narrow.Crowded() || wide.Crowded() {
		t.Errorf("%s is crowded at 50 mm: %v, and at 180 mm: %v", f.Name, narrow.Crowded(), wide.Crowded())
	}
}

func TestHeightAndNotes(t *testing.T) {
	f := drawnKind(t, sweep.Throughput, totalsOf(mixedSweep(violating(4, "lost-wakeup")))).ForPaper(85*vg.Millimeter, "")
	bare := f.WithoutNotes()
	for _, want := range []vg.Length{55 * vg.Millimeter, 200 * vg.Millimeter} {
		if got := bare.WithHeight(want).Height(); math.Abs(float64(got-want)) > 1e-6 {
			t.Errorf("the height is %v, want %v", got, want)
		}
	}
	if least := f.WithHeight(1).Height(); least <= bare.WithHeight(1).Height() || least > f.Height() {
		t.Errorf("the least height with notes is %v, and the usual one %v", least, f.Height())
	}
	texts := drawnTexts(bare)
	labelled := slices.Contains(texts, flawMarks[sweep.StuckFlaw].legend) && slices.Contains(texts, "[4], 1 of 4 runs")
	if len(markedAs(bare, sweep.StuckFlaw)) != 1 || !labelled {
		t.Errorf("without notes, the stuck run is not marked: %q", texts)
	}
	if shown := strings.Join(texts, " "); strings.Contains(shown, f.flaws) || !strings.Contains(bare.Notes(), f.flaws) {
		t.Errorf("the figure has %q, and its notes are %q", shown, bare.Notes())
	}
}

func TestSelect(t *testing.T) {
	var runs []measure.SweepRun
	for _, lock := range [][2]string{{"a/b", ""}, {"a/bc", "x=1 y=2"}, {"a/bc", "x=11 y=2"}} {
		runs = append(runs, measure.SweepRun{Implementation: lock[0], Knobs: lock[1]}) // each has failed
	}
	for names, want := range map[string][]string{
		"a/b": {"a/b"}, "a/bc,a/b,a/bc": {"a/bc, x=1 y=2", "a/bc, x=11 y=2", "a/b"}, "a/bc:x=1": {"a/bc, x=1 y=2"},
		"a/bc:y=2:x=11": {"a/bc, x=11 y=2"}, "a/bc:x=2": nil, "a": nil, "": nil, "a/b,other": nil,
	} {
		selected, err := totalsOf(runs).Select(strings.Split(names, ","))
		if (err != nil) != (want == nil) || err == nil && !slices.Equal(selected.Locks(), want) {
			t.Errorf("%q selects %v (%v), want %q", names, selected, err, want)
		} else if names == "a/b" && strings.Contains(selected.Incomplete(), "a/bc") {
			t.Errorf("a lock that was left out is named: %s", selected.Incomplete())
		}
	}
}

// A figure for print has no caption, so it has to count the runs behind its shares itself.
func TestSharesCountTheirRuns(t *testing.T) {
	figures := everyFigure(t)
	for name, want := range map[string]string{
		"sweep violated": "2 runs per point", "sweep utilization": "2 runs per point", "sweep wait-cdf": "over 2 runs",
		"violated-map": "0 of 4", "wait": "in 1 run", "fairness": "in 1 run", "phase": "7 to 9 runs", "threshold": "9 runs",
	} {
		if shown := strings.Join(drawnTexts(figures[name]), " "); !strings.Contains(shown, want) {
			t.Errorf("%s lacks %q: %s", name, want, shown)
		}
	}
}
