package stats

import (
	"math"

	"github.com/picklock-dev/picklock/checker/measure"
)

// mostBatches is into how many groups runs are dealt for the intervals of percentiles.
const mostBatches = 10

// The percentiles that get an interval, in thousandths.
var (
	WaitPercentiles    = []int{500, 900, 990}
	HandoffPercentiles = []int{50, 250, 500, 750, 950, 990}
)

// Factors has the 95 % confidence intervals of percentiles, by thousandths. An interval reaches from the percentile
// divided by its factor to the percentile times its factor. The factor is 0 if the runs allow no interval.
type Factors map[int]float64

// batch has the waits or handoff times of some runs. They are rounded, which bounds its size.
type batch struct{ finished, unfinished Histogram }

func newBatch() *batch { return &batch{Histogram{Rounded: true}, Histogram{Rounded: true}} }

// Batches are independent groups of runs, from which the intervals of percentiles follow.
type Batches []*batch

// Add deals the values of a run, counted from 0, to a batch.
func (b *Batches) Add(run int, finished, unfinished measure.Distribution) {
	if len(*b) < mostBatches {
		*b = append(*b, newBatch())
	}
	(*b)[run%mostBatches].finished.AddAll(finished)
	(*b)[run%mostBatches].unfinished.AddAll(unfinished)
}

// Factors computes the intervals of percentiles, which are given in thousandths.
func (b *Batches) Factors(percentiles []int) Factors {
	all := Factors{}
	for _, thousandths := range percentiles {
		all[thousandths] = sectioned(*b, thousandths)
	}
	return all
}

// sectioned computes a factor. The waits of one run depend on each other, so an interval that counts single waits
// would be too narrow. This one uses sectioning: independent batches of runs each give the percentile, and a t interval
// on the logarithmic scale follows from their distances to the pooled one. It takes as many batches as have enough
// waits.
func sectioned(batches []*batch, thousandths int) float64 {
	pooled, known := logPercentiles(batches, 1, thousandths)
	for n := len(batches); known && n > 1; n-- {
		if each, enough := logPercentiles(batches, n, thousandths); enough {
			squares := 0.0
			for _, v := range each {
				squares += float64((v - pooled[0]) * (v - pooled[0]))
			}
			return Round(math.Exp(studentT(n-1)*math.Sqrt(squares/float64(n-1)/float64(n))), 6)
		}
	}
	return 0
}

// logPercentiles merges batches into n, and returns the logarithm of a percentile of each. It reports whether each has
// enough waits to determine it: at least five, and at least one on each side of the percentile.
func logPercentiles(batches []*batch, n, thousandths int) (logs []float64, enough bool) {
	for i := range n {
		merged := newBatch()
		for k := i; k < len(batches); k += n {
			merged.finished.merge(&batches[k].finished)
			merged.unfinished.merge(&batches[k].unfinished)
		}
		ns, atLeast := Percentile(&merged.finished, &merged.unfinished, thousandths)
		if atLeast || merged.finished.N < max(5, 1000/min(thousandths, 1000-thousandths)) {
			return nil, false
		}
		logs = append(logs, math.Log(AxisSeconds(ns)))
	}
	return logs, true
}

// Percentile estimates a percentile of waits. If too many are unfinished to tell, it lies at or beyond the end of the
// curve.
func Percentile(finished, unfinished *Histogram, thousandths int) (ns int64, atLeast bool) {
	last := int64(-1)
	for ns, share := range Survival(finished, unfinished) {
		if last = ns; Reaches(share, thousandths) {
			return ns, false
		}
	}
	for ns := range finished.Counts {
		if ns > last {
			return ns, true
		}
	}
	return max(finished.Quantile(1000), unfinished.Quantile(1000)), true
}

// Reaches reports whether a cumulative share is at or beyond a percentile, allowing for rounding.
func Reaches(share float64, thousandths int) bool { return share >= float64(thousandths)/1000-1e-9 }
