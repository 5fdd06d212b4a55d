package chart

import (
	"math"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// waitBatches is into how many groups the runs of a point are dealt for the intervals of its percentiles.
const waitBatches = 10

// waitPercentiles are those that a sweep reports, in thousandths.
var waitPercentiles = []int{500, 990}

// batch has the waits of some runs. They are rounded, which bounds its size.
type batch struct{ finished, unfinished histogram }

func newBatch() *batch { return &batch{histogram{rounded: true}, histogram{rounded: true}} }

// addBatch deals the waits of the cell's latest run to a batch.
func (c *sweepCell) addBatch(m *measure.Summary) {
	if len(c.batches) < waitBatches {
		c.batches = append(c.batches, newBatch())
	}
	b := c.batches[(c.Measured-1)%waitBatches]
	c.WaitFactors = map[int]float64{}
	b.finished.addAll(m.Waits)
	b.unfinished.addAll(m.Unfinished)
}

// waitFactor gives the 95 % confidence interval of a percentile of the cell's waits: it reaches from the percentile
// divided by the factor to the percentile times the factor. It is 0 if the runs allow no interval.
func (c *sweepCell) waitFactor(thousandths int) float64 {
	if c.batches == nil { // the cell was read from a file
		return c.WaitFactors[thousandths]
	}
	factor, known := c.WaitFactors[thousandths]
	if !known {
		factor = sectioned(c.batches, thousandths)
		c.WaitFactors[thousandths] = factor
	}
	return factor
}

// sectioned computes waitFactor. The waits of one run depend on each other, so an interval that counts single waits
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
			return rounded(math.Exp(studentT(n-1)*math.Sqrt(squares/float64(n-1)/float64(n))), 6)
		}
	}
	return 0
}

// logPercentiles merges batches into n, and returns the logarithm of a percentile of each. It reports whether each has
// enough waits to determine it: at least five, and at least one beyond the percentile.
func logPercentiles(batches []*batch, n, thousandths int) (logs []float64, enough bool) {
	for i := range n {
		merged := newBatch()
		for k := i; k < len(batches); k += n {
			merged.finished.merge(&batches[k].finished)
			merged.unfinished.merge(&batches[k].unfinished)
		}
		ns, atLeast := percentile(&merged.finished, &merged.unfinished, thousandths)
		if atLeast || merged.finished.n < max(5, 1000/(1000-thousandths)) {
			return nil, false
		}
		logs = append(logs, math.Log(onAxis(ns)))
	}
	return logs, true
}

// waitQuantile is the percentile of all waits of the cell.
func (c *sweepCell) waitQuantile(thousandths int) (ns int64, atLeast bool) {
	return percentile(&c.Waits, &c.Unfinished, thousandths)
}

// percentile estimates a percentile of waits. If too many are unfinished to tell, it is at least the longest that was
// observed.
func percentile(finished, unfinished *histogram, thousandths int) (ns int64, atLeast bool) {
	for ns, share := range survival(finished, unfinished) {
		if share >= float64(thousandths)/1000-1e-9 {
			return ns, false
		}
	}
	return max(finished.Quantile(1000), unfinished.Quantile(1000)), true
}

// percentilesNote says how the percentiles of the wait and their intervals were estimated.
func (s *sweep) percentilesNote(k *sweepKind) string {
	if !s.some(func(c *sweepCell) bool { return c.waitFactor(k.quantile) > 0 }) {
		return waitsNote + s.lackOfIntervals(k)
	}
	return waitsNote + " The 95 % confidence intervals are from batches of runs." + s.lackOfIntervals(k)
}

// lackOfIntervals says why percentiles have no interval; "" if all have one, or if the kind shows none.
func (s *sweep) lackOfIntervals(k *sweepKind) string {
	if k.quantile == 0 {
		return ""
	}
	points := s.only(func(c *sweepCell) bool { return !c.Real && c.Waits.n+c.Unfinished.n > 0 })
	switch without := len(points.only(func(c *sweepCell) bool { return c.waitFactor(k.quantile) == 0 }).cells); {
	case without == 0:
		return ""
	case without < len(points.cells):
		return " Too few runs or waits for an interval at " + quantity.Plural(without, "point") + "."
	case !s.some(func(c *sweepCell) bool { return c.WaitFactors != nil }):
		return " Confidence intervals were not recorded."
	}
	return " Too few runs or waits for confidence intervals."
}
