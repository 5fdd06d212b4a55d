package stats

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/picklock-dev/picklock/checker/measure"
)

func TestHistogramIsBoundedAndAccurate(t *testing.T) {
	for size, tolerance := range map[int]float64{1000: 0, 3 * exactValues: 0.001} {
		random := rand.New(rand.NewPCG(1, 2))
		var values measure.Distribution
		var h, merged Histogram
		for i := range size {
			values = append(values, int64(random.ExpFloat64()*1e9))
			h.Add(values[i], 1)
		}
		merged.merge(&h)
		if merged.N != size || len(h.counts) > exactValues {
			t.Errorf("%d values: counted %d in %d buckets", size, merged.N, len(h.counts))
		}
		values = measure.Merge(values)
		for _, q := range []int{0, 1, 500, 990, 1000} {
			if got, want := float64(merged.Quantile(q)), float64(values.Quantile(q)); math.Abs(got-want) > tolerance*want {
				t.Errorf("%d values: quantile %d is %v, want %v", size, q, got, want)
			}
		}
	}
}
