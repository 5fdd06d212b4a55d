package chart

import (
	"math"
)

// estimate is one point of a sweep's plot.
type estimate struct {
	value           float64
	low, high       float64 // its 95 % confidence interval; the value where there is none
	least, greatest float64 // over seeds
	noRange         bool    // those two were not saved
	atLeast         bool    // the true value is beyond what was observed
	runs            int     // that it rests on
}

func exactly(v float64, runs int) estimate {
	return estimate{value: v, low: v, high: v, least: v, greatest: v, runs: runs}
}

// spread summarizes one figure over seeds.
type spread struct {
	N        int     `json:"n"`
	Mean     float64 `json:"mean"`
	Squares  float64 `json:"squares"` // the sum of squared deviations
	Least    float64 `json:"least"`
	Greatest float64 `json:"greatest"`
}

// with adds a value by Welford's method.
func (s spread) with(v float64) spread {
	if s.N == 0 {
		return spread{N: 1, Mean: v, Least: v, Greatest: v}
	}
	mean := s.Mean + (v-s.Mean)/float64(s.N+1)
	return spread{s.N + 1, mean, s.Squares + float64((v-s.Mean)*(v-mean)), min(s.Least, v), max(s.Greatest, v)}
}

func (s spread) estimate() estimate {
	half := 0.0
	if s.N > 1 {
		half = studentT(s.N-1) * math.Sqrt(s.Squares/float64(s.N-1)/float64(s.N))
	}
	return estimate{
		value: s.Mean, low: max(s.Mean-half, 0), high: s.Mean + half, least: s.Least, greatest: s.Greatest, runs: s.N,
	}
}

// studentT is the 97.5th percentile of Student's distribution. Beyond the table, the Cornish-Fisher expansion is off by
// less than 0.1 %.
func studentT(freedom int) float64 {
	if table := []float64{12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262}; freedom <= len(table) {
		return table[freedom-1]
	}
	n := float64(freedom)
	return 1.95996 + 2.37227/n + 2.8225/(n*n) + 2.556/(n*n*n)
}

// wilson is the 95 % confidence interval of a proportion.
func wilson(found, n int) (low, high float64) {
	const z = 1.959964
	count, p := float64(n), float64(found)/float64(n)
	middle, half := p+z*z/(2*count), z*math.Sqrt(p*(1-p)/count+z*z/(4*count*count))
	return max(0, (middle-half)/(1+z*z/count)), min(1, (middle+half)/(1+z*z/count))
}

const mostWeight = 10

// survival yields each length of a finished wait with the estimated share of waits that are no longer. This is the
// Kaplan-Meier estimator: an unfinished wait counts for as long as it was observed.
//
// The curve ends where one wait would stand for more than mostWeight. Otherwise a single grant just after a timeout
// would count for all the waiters that had given up.
func survival(finished, unfinished *histogram) func(yield func(ns int64, share float64) bool) {
	return func(yield func(int64, float64) bool) {
		var cut [][2]int64
		for ns, times := range unfinished.Counts {
			cut = append(cut, [2]int64{ns, int64(times)})
		}
		waiting, left := finished.n+unfinished.n, 1.0
		for ns, times := range finished.Counts {
			for ; len(cut) > 0 && cut[0][0] < ns; cut = cut[1:] {
				waiting -= int(cut[0][1])
			}
			if left*float64(finished.n+unfinished.n) > float64(mostWeight*waiting) {
				return
			}
			left *= float64(waiting-times) / float64(waiting)
			if waiting -= times; !yield(ns, 1-left) {
				return
			}
		}
	}
}
