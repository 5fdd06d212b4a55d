package chart

import (
	"math"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/reports/sweep"
)

// rareOverlaps has an overlap in one of 100 runs for each client, with up to three holders.
func rareOverlaps(change func(*measure.SweepRun)) *Sweep {
	var runs []measure.SweepRun
	for _, clients := range []int{2, 4, 6} {
		for seed := range 100 {
			r := measure.SweepRun{
				Scenario: "rare", Implementation: "redis/getset", Quantity: "clients", Value: strconv.Itoa(clients),
				Number: int64(clients), Besides: "latency=1ms..3ms", Clients: clients, Seed: uint64(seed), Lease: time.Second,
				Find: "mutual-exclusion", Result: checker.Holds, Summary: &measure.Summary{Span: time.Second, Got: 5},
				Workload: &measure.Workload{Work: []string{"5ms..20ms"}},
			}
			if seed < clients {
				r.Result, r.Shown, r.Summary.MostHolders = checker.Violated, []string{r.Find}, min(clients, 3)
			}
			if change != nil {
				change(&r)
			}
			runs = append(runs, r)
		}
	}
	return totalsOf(runs)
}

func TestPredictionIsDrawnAndTabulated(t *testing.T) {
	totals := rareOverlaps(nil)
	if err := totals.Predict("clients * latency / 40ms"); err != nil {
		t.Fatal(err)
	}
	f := drawnKind(t, sweep.Violated, totals)
	want := []string{"0.100000", "0.200000", "0.300000"}
	if got := column(f.rows, "share_of_runs")[3:]; !slices.Equal(got, want) {
		t.Errorf("the CSV predicts %v, want %v", got, want)
	}
	for _, p := range f.series[len(f.series)-1].lines[0] {
		if math.Abs(p.Y-p.X/20) > 1e-9 || p.Y > f.y.high {
			t.Errorf("the curve has %v, on an axis up to %v", p, f.y.high)
		}
	}
	checkLayout(t, "prediction", f)
	if rows := drawnKind(t, sweep.Throughput, totals).rows; len(rows) != 4 {
		t.Errorf("another plot has the rows %v", rows)
	}
	for _, mistake := range []string{"handoff=x", "work", "1/(clients-4)^2", "-x"} {
		if totals.Predict(mistake) == nil {
			t.Errorf("%q is accepted", mistake)
		}
	}
}

func TestSmallSharesFillTheirAxis(t *testing.T) {
	if y := drawnKind(t, sweep.Violated, rareOverlaps(nil)).y; y.high < 0.06 || y.high > 0.2 || y.low < -0.01 {
		t.Errorf("shares of up to 6 %% have an axis from %v to %v", y.low, y.high)
	}
}

func TestHoldersAreWholeNumbers(t *testing.T) {
	for _, scale := range []Scale{"", Logarithmic} {
		totals := rareOverlaps(nil)
		totals.YScale = scale
		y := drawnKind(t, holdersKind, totals).y
		for _, tick := range y.ticks.Ticks(y.low, y.high) {
			if tick.Value != math.Round(tick.Value) || y.logarithmic != (scale == Logarithmic) {
				t.Errorf("scale %q: a tick at %v, logarithmic %v", scale, tick.Value, y.logarithmic)
			}
		}
	}
}

func TestLenientSweepsWarn(t *testing.T) {
	faulty := func(r *measure.SweepRun) { r.Workload.Faults = []string{"evict * on redis at 1s"} }
	for name, c := range map[string]struct {
		change     func(*measure.SweepRun)
		old, warns bool
	}{
		"new":                {change: faulty},
		"view of a gate":     {change: func(r *measure.SweepRun) { r.GateView = true }, warns: true},
		"old":                {old: true},
		"old with a fault":   {change: faulty, old: true, warns: true},
		"old with long work": {change: func(r *measure.SweepRun) { r.Workload.Work[0] = "1ms..1s" }, old: true, warns: true},
	} {
		totals := rareOverlaps(c.change)
		if c.old {
			totals = asFormat1(t, totals, `"spans_waits":true`)
		}
		if warning := drawnKind(t, sweep.Violated, reread(t, totals)).warning; (warning != "") != c.warns {
			t.Errorf("%s: the warning is %q", name, warning)
		}
	}
}
