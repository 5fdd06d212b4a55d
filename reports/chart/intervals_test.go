package chart

import (
	"bytes"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// intervalIn reads the interval of a percentile, such as "p50", from a figure's CSV. Without one it returns zeros.
func intervalIn(f *Figure, percentile string) (low, high float64) {
	column := slices.Index(f.rows[0], percentile+"_low_s")
	for _, row := range f.rows[1:] {
		if row[column] != "" {
			low, _ = strconv.ParseFloat(row[column], 64)
			high, _ = strconv.ParseFloat(row[column+1], 64)
		}
	}
	return low, high
}

// logNormalSweep has one point with log-normal waits and handoff times. Each run has a level of its own, so that its
// values depend on each other.
func logNormalSweep(random *rand.Rand, runs, waits int) *Sweep {
	var all []measure.SweepRun
	for range runs {
		level, summary := 0.3*random.NormFloat64(), &measure.Summary{}
		for range waits {
			summary.Waits = append(summary.Waits, int64(1e7*math.Exp(level+0.4*random.NormFloat64())))
		}
		slices.Sort(summary.Waits)
		summary.HandOverTimes = summary.Waits
		all = append(all, measure.SweepRun{Summary: summary})
	}
	return totalsOf(all)
}

func drawSweep(t *testing.T, totals *Sweep, kind string) *Figure {
	t.Helper()
	f, err := totals.Draw(kind)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestDistributionIntervalsCover(t *testing.T) {
	long.ForChange(t)
	const trials = 200
	for kind, normal := range map[string]map[string]float64{
		"handoff":  {"p5": -1.6449, "p25": -0.6745, "p50": 0, "p75": 0.6745, "p95": 1.6449},
		"wait-cdf": {"p50": 0, "p90": 1.2816},
	} {
		random, covered := rand.New(rand.NewPCG(1, 2)), map[string]int{}
		for range trials {
			f := drawSweep(t, logNormalSweep(random, 5, 60), kind)
			for name, z := range normal {
				truth := 0.01 * math.Exp(0.5*z)
				if low, high := intervalIn(f, name); low <= truth && truth <= high {
					covered[name]++
				}
			}
		}
		t.Log(kind, covered)
		for name := range normal {
			if n := covered[name]; n < 0.9*trials || n == trials {
				t.Errorf("%s, %s: %d of %d intervals have the true value, want about 95 %%", kind, name, n, trials)
			}
		}
	}
}

func TestSavedSweepKeepsIntervals(t *testing.T) {
	totals := logNormalSweep(rand.New(rand.NewPCG(1, 2)), 3, 100)
	var saved bytes.Buffer
	if err := totals.Save(&saved); err != nil {
		t.Fatal(err)
	}
	read, err := readSweep(saved.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	for _, kind := range []string{"handoff", "wait-cdf"} {
		again := drawSweep(t, read, kind)
		if low, high := intervalIn(again, "p99"); low >= high {
			t.Errorf("%s has no interval", kind)
		}
		if diff := cmp.Diff(drawSweep(t, totals, kind).rows, again.rows); diff != "" {
			t.Error(kind, diff)
		}
	}
}

func TestOnlyIndependentRunsGiveIntervals(t *testing.T) {
	for _, test := range []struct {
		scenario string
		seeds    []uint64
		has      bool
	}{
		{"busy", []uint64{1}, false},
		{"busy", []uint64{1, 2}, true},
		{"busy", []uint64{1, 2, 1}, false},
		{"busy-shrunk", []uint64{1, 2}, false},
	} {
		var samples []Sample
		for _, seed := range test.seeds {
			h := busy(3+int(seed), 60, "some/queue")
			h.Header.Scenario, h.Header.Seed = test.scenario, seed
			samples = append(samples, sampleOf(t, h, checker.Holds))
		}
		for _, kind := range []string{"wait", "handoff"} {
			f, err := DrawPlot(kind, samples...)
			if err != nil {
				t.Fatal(err)
			}
			if _, high := intervalIn(f, "p50"); (high > 0) != test.has {
				t.Errorf("%s of %+v: the interval ends at %v", kind, test, high)
			}
		}
	}
}
