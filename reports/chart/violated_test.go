package chart

import (
	"maps"
	"math"
	"strconv"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
)

// raceRuns has one overwrite in ten runs. Six runs have a single holder, and in one each the checker gave up on
// linearizability, or did not look for overwrites.
func raceRuns() []measure.SweepRun {
	runs := make([]measure.SweepRun, 10)
	for i := range runs {
		runs[i] = measure.SweepRun{
			Implementation: "mine", Quantity: "clients", Value: "3", Number: 3, Seed: uint64(i), Result: checker.Holds,
			Find: "clobber,linearizability", Summary: &measure.Summary{},
		}
		if i >= 4 {
			runs[i].Result, runs[i].Unexercised = checker.Unknown, []string{"clobber", "linearizability"}
		}
	}
	runs[0].Result, runs[0].Shown = checker.Violated, []string{"clobber"}
	runs[1].Result, runs[1].Undecided = checker.Unknown, []string{"linearizability"}
	runs[2].Unchecked = []string{"clobber"}
	runs[3].Undecided = []string{"linearizability"}
	return runs
}

func TestShareIsOfTheRunsThatCouldShowIt(t *testing.T) {
	totals := reread(t, totalsOf(raceRuns()))
	got := map[string]estimate{}
	for _, find := range totals.cells[0].finds() {
		e, _ := shareShowing(find)(totals.cells[0])
		got[find] = estimate{value: e.value, runs: e.runs}
	}
	want := map[string]estimate{"clobber": {value: 1.0 / 9, runs: 9}, "linearizability": {runs: 8}}
	if !maps.Equal(got, want) {
		t.Errorf("the shares are %v, want %v", got, want)
	}
	if totals.missingRuns() == "" || totals.uncheckedFinds() == "" {
		t.Errorf("it does not say which runs are left out: %q", totals.Incomplete())
	}
	if text := totals.unexercisedFinds() + totals.caveats(violatedKind); text != "" {
		t.Errorf("it warns: %s", text)
	}
	if totalsOf(raceRuns()[4:]).unexercisedFinds() == "" {
		t.Error("runs that exercised nothing give a share of zero without a warning")
	}
}

func TestShareOfAnEarlierRelease(t *testing.T) {
	for unknown, warns := range map[int]bool{0: false, 92: true} {
		totals, err := ReadSweep([]byte(`{"sweep_format":1,"cells":[{"lock":"mine","quantity":"clients","value":"3",` +
			`"number":3,"find":"clobber","runs":100,"measured":100,"found":8,"found_by":{"clobber":8},"unknown":` +
			strconv.Itoa(unknown) + `}]}`))
		if err != nil {
			t.Fatal(err)
		}
		f, err := totals.Draw(violatedKind)
		if err != nil {
			t.Fatal(err)
		}
		got := column(f.rows, "share_of_runs")
		if got[0] != "0.080000" || strings.Contains(f.warning, "unknown result") != warns {
			t.Errorf("with %d unknown runs the share is %s, and the warning %q", unknown, got, f.warning)
		}
	}
}

func TestValuesLieBetweenLabels(t *testing.T) {
	for _, name := range []string{throughputKind, requestsKind} {
		for most := 1.3; most < 1e6; most *= 1.37 {
			least := math.Max(most/30, 1.1)
			l := &lines{
				Figure: &Figure{y: kindNamed(name).y}, ceiling: math.Inf(1), setsScale: func(*sweepCell) bool { return true },
			}
			if err := l.fitVertical([]point{
				{estimate: exactly(least, 1), cell: &sweepCell{}}, {estimate: exactly(most, 1), cell: &sweepCell{}},
			}); err != nil {
				t.Fatal(err)
			}
			first, last := math.Inf(1), math.Inf(-1)
			for _, tick := range l.y.ticks.Ticks(l.y.low, l.y.high) {
				if tick.Label != "" {
					first, last = min(first, tick.Value), max(last, tick.Value)
				}
			}
			if first > least || last < most {
				t.Errorf("%s: values from %g to %g have labels from %g to %g", name, least, most, first, last)
			}
		}
	}
}
