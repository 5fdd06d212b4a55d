package stats

import (
	"math"
	"strconv"
	"time"
)

// Estimate is one point of a sweep's plot.
type Estimate struct {
	Value           float64
	Low, High       float64 // its 95 % confidence interval; the value where there is none
	Least, Greatest float64 // over seeds
	NoRange         bool    // those two were not saved
	AtLeast         bool    // the true value is beyond what was observed
	Runs            int     // that it rests on
}

// Exactly is an estimate without an interval or a range.
func Exactly(v float64, runs int) Estimate {
	return Estimate{Value: v, Low: v, High: v, Least: v, Greatest: v, Runs: runs}
}

// Spread summarizes one figure over seeds.
type Spread struct {
	N        int
	Mean     float64
	Squares  float64 // the sum of squared deviations
	Least    float64
	Greatest float64
}

// With adds a value by Welford's method.
func (s Spread) With(v float64) Spread {
	if s.N == 0 {
		return Spread{N: 1, Mean: v, Least: v, Greatest: v}
	}
	mean := s.Mean + (v-s.Mean)/float64(s.N+1)
	return Spread{s.N + 1, mean, s.Squares + float64((v-s.Mean)*(v-mean)), min(s.Least, v), max(s.Greatest, v)}
}

// Estimate is the mean with its t interval.
func (s Spread) Estimate() Estimate {
	half := 0.0
	if s.N > 1 {
		half = studentT(s.N-1) * math.Sqrt(s.Squares/float64(s.N-1)/float64(s.N))
	}
	return Estimate{
		Value: s.Mean, Low: max(s.Mean-half, 0), High: s.Mean + half, Least: s.Least, Greatest: s.Greatest, Runs: s.N,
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

// Wilson is the 95 % confidence interval of a proportion.
func Wilson(found, n int) (low, high float64) {
	const z = 1.959964
	count, p := float64(n), float64(found)/float64(n)
	middle, half := p+z*z/(2*count), z*math.Sqrt(p*(1-p)/count+z*z/(4*count*count))
	return max(0, (middle-half)/(1+z*z/count)), min(1, (middle+half)/(1+z*z/count))
}

const mostWeight = 10

// Survival yields each length of a finished wait with the estimated share of waits that are no longer. This is the
// Kaplan-Meier estimator: an unfinished wait counts for as long as it was observed.
//
// The curve ends where one wait would stand for more than mostWeight. Otherwise a single grant just after a timeout
// would count for all the waiters that had given up.
func Survival(finished, unfinished *Histogram) func(yield func(ns int64, share float64) bool) {
	return func(yield func(int64, float64) bool) {
		var cut [][2]int64
		for ns, times := range unfinished.Counts {
			cut = append(cut, [2]int64{ns, int64(times)})
		}
		waiting, left := finished.N+unfinished.N, 1.0
		for ns, times := range finished.Counts {
			for ; len(cut) > 0 && cut[0][0] < ns; cut = cut[1:] {
				waiting -= int(cut[0][1])
			}
			if left*float64(finished.N+unfinished.N) > float64(mostWeight*waiting) {
				return
			}
			left *= float64(waiting-times) / float64(waiting)
			if waiting -= times; !yield(ns, 1-left) {
				return
			}
		}
	}
}

// AxisSeconds is a time in seconds that a logarithmic axis can show: that has no place for nothing at all.
func AxisSeconds(ns int64) float64 { return max(time.Duration(ns), time.Microsecond).Seconds() }

// JainScale is what a fairness index of 1 is counted as.
const JainScale = 1_000_000

// Round keeps a number of significant digits.
func Round(v float64, digits int) float64 {
	v, _ = strconv.ParseFloat(strconv.FormatFloat(v, 'g', digits, 64), 64)
	return v
}
