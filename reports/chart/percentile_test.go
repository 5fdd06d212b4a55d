package chart

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// waitsCell has runs with log-normal waits. Each run has a level of its own, so that its waits depend on each other.
func waitsCell(random *rand.Rand, runs, waits int) *sweepCell {
	totals := &SweepTotals{}
	for range runs {
		level, summary := 0.3*random.NormFloat64(), &measure.Summary{}
		for range waits {
			summary.Waits = append(summary.Waits, int64(1e7*math.Exp(level+0.4*random.NormFloat64())))
		}
		slices.Sort(summary.Waits)
		summary.HandOverTimes = summary.Waits
		totals.count(&measure.SweepRun{Summary: summary})
	}
	return totals.cells[0]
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
			e, _ := (&sweepKind{quantile: test.thousandths}).point(waitsCell(random, test.runs, test.waits))
			if e.low <= truth && truth <= e.high {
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
		factor := waitsCell(rand.New(rand.NewPCG(1, 2)), test.runs, test.waits).waitFactor(test.thousandths)
		if (factor > 1) != test.has {
			t.Errorf("%+v: the factor is %v", test, factor)
		}
	}
}
