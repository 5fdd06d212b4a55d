package sweep

import (
	"bytes"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/reports/stats"
)

// waitsCell has runs with log-normal waits. Each run has a level of its own, so that its waits depend on each other.
func waitsCell(random *rand.Rand, runs, waits int) *Cell {
	var all Accumulator
	for range runs {
		level, summary := 0.3*random.NormFloat64(), &measure.Summary{}
		for range waits {
			summary.Waits = append(summary.Waits, int64(1e7*math.Exp(level+0.4*random.NormFloat64())))
		}
		slices.Sort(summary.Waits)
		summary.HandOverTimes = summary.Waits
		all.count(&measure.SweepRun{Summary: summary})
	}
	return all.Totals().Cells[0]
}

func TestPercentileIntervalsCover(t *testing.T) {
	long.ForChange(t)
	const trials = 200
	for _, test := range []struct {
		runs, waits, thousandths int
		z                        float64 // the percentile of the normal distribution
	}{{3, 200, 500, 0}, {10, 100, 990, 2.3263}, {200, 2, 990, 2.3263}} {
		random, truth, covered := rand.New(rand.NewPCG(1, 2)), 0.01*math.Exp(0.5*test.z), 0
		for range trials {
			e, _ := (&Metric{Quantile: test.thousandths}).Point(waitsCell(random, test.runs, test.waits))
			if e.Low <= truth && truth <= e.High {
				covered++
			}
		}
		t.Log(test, covered)
		if covered < 0.9*trials || covered == trials {
			t.Errorf("%+v: %d of %d intervals have the true value, want about 95 %%", test, covered, trials)
		}
	}
}

func TestTooLittleDataGivesNoInterval(t *testing.T) {
	for _, test := range []struct {
		runs, waits, thousandths int
		has                      bool
	}{{1, 1000, 500, false}, {2, 4, 500, false}, {2, 5, 500, true}, {10, 19, 990, false}, {10, 20, 990, true}} {
		factor := waitsCell(rand.New(rand.NewPCG(1, 2)), test.runs, test.waits).WaitFactor(test.thousandths)
		if (factor > 1) != test.has {
			t.Errorf("%+v: the factor is %v", test, factor)
		}
	}
}

func TestUnfinishedWaitsCount(t *testing.T) {
	var c Cell
	c.Waits.AddAll(measure.Distribution{1, 2, 5})
	c.Unfinished.AddAll(measure.Distribution{3, 9}) // so 20, 40 and 70 % have ended after 1, 2 and 5
	if ns, atLeast := c.waitQuantile(500); ns != 5 || atLeast {
		t.Errorf("the median is %d, lower bound %v", ns, atLeast)
	}
	if ns, atLeast := c.waitQuantile(990); ns != 9 || !atLeast {
		t.Errorf("p99 is %d, lower bound %v", ns, atLeast)
	}
}

func totalsOf(runs []measure.SweepRun) *Totals {
	var all Accumulator
	for i := range runs {
		all.count(&runs[i])
	}
	return all.Totals()
}

func reread(t *testing.T, totals *Totals) *Totals {
	t.Helper()
	var saved bytes.Buffer
	err := totals.Save(&saved)
	if err != nil {
		t.Fatal(err)
	}
	read, err := Read(saved.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	return read
}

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
	got := map[string]stats.Estimate{}
	for _, find := range totals.Cells[0].Finds() {
		e, _ := ShareShowing(find)(totals.Cells[0])
		got[find] = stats.Estimate{Value: e.Value, Runs: e.Runs}
	}
	want := map[string]stats.Estimate{"clobber": {Value: 1.0 / 9, Runs: 9}, "linearizability": {Runs: 8}}
	if !maps.Equal(got, want) {
		t.Errorf("the shares are %v, want %v", got, want)
	}
	if totals.missingRuns() == "" || totals.uncheckedFinds() == "" {
		t.Errorf("it does not say which runs are left out: %q", totals.Incomplete())
	}
	if text := totals.unexercisedFinds() + totals.caveats(Violated); text != "" {
		t.Errorf("it warns: %s", text)
	}
	if totalsOf(raceRuns()[4:]).unexercisedFinds() == "" {
		t.Error("runs that exercised nothing give a share of zero without a warning")
	}
}
