package chart

import (
	"math"
	"strconv"
	"time"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// mostBatches is into how many groups runs are dealt for the intervals of percentiles.
const mostBatches = 10

const notRecordedNote = " Confidence intervals were not recorded."

// The percentiles that get an interval, in thousandths.
var (
	waitPercentiles    = []int{500, 900, 990}
	handoffPercentiles = []int{50, 250, 500, 750, 950, 990}
)

// factors has the 95 % confidence intervals of percentiles, by thousandths. An interval reaches from the percentile
// divided by its factor to the percentile times its factor. The factor is 0 if the runs allow no interval.
type factors map[int]float64

// batch has the waits or handoff times of some runs. They are rounded, which bounds its size.
type batch struct{ finished, unfinished histogram }

func newBatch() *batch { return &batch{histogram{rounded: true}, histogram{rounded: true}} }

type batches []*batch

// add deals the values of a run, counted from 0, to a batch.
func (b *batches) add(run int, finished, unfinished measure.Distribution) {
	if len(*b) < mostBatches {
		*b = append(*b, newBatch())
	}
	(*b)[run%mostBatches].finished.addAll(finished)
	(*b)[run%mostBatches].unfinished.addAll(unfinished)
}

func (b *batches) factors(percentiles []int) factors {
	all := factors{}
	for _, thousandths := range percentiles {
		all[thousandths] = sectioned(*b, thousandths)
	}
	return all
}

// addBatch adds the cell's latest run to its batches.
func (c *sweepCell) addBatch(m *measure.Summary) {
	c.waitBatches.add(c.Measured-1, m.Waits, m.Unfinished)
	c.handoffBatches.add(c.Measured-1, m.HandOverTimes, nil)
	c.WaitFactors, c.HandoffFactors = nil, nil
}

// percentileKey names among a cell's Figures the percentile of the waits of single runs.
func percentileKey(thousandths int) string { return "wait-p" + strconv.Itoa(thousandths/10) }

// addPercentiles adds those of a run, which give the range over seeds.
func (c *sweepCell) addPercentiles(m *measure.Summary) {
	if len(m.Waits)+len(m.Unfinished) == 0 {
		return
	}
	var finished, unfinished histogram
	finished.addAll(m.Waits)
	unfinished.addAll(m.Unfinished)
	for _, thousandths := range summaryPercentiles {
		ns, _ := percentile(&finished, &unfinished, thousandths)
		key := percentileKey(thousandths)
		c.Figures[key] = c.Figures[key].with(time.Duration(ns).Seconds())
	}
}

// waitFactors is nil if the cell was read from a file without intervals.
func (c *sweepCell) waitFactors() factors {
	if c.WaitFactors == nil && c.waitBatches != nil {
		c.WaitFactors = c.waitBatches.factors(waitPercentiles)
	}
	return c.WaitFactors
}

// handoffFactors is nil if the cell was read from a file without intervals.
func (c *sweepCell) handoffFactors() factors {
	if c.HandoffFactors == nil && c.handoffBatches != nil {
		c.HandoffFactors = c.handoffBatches.factors(handoffPercentiles)
	}
	return c.HandoffFactors
}

// cacheFactors stores the intervals in the cell and in its groups, since the batches are not saved.
func (c *sweepCell) cacheFactors() {
	c.WaitFactors, c.HandoffFactors = c.waitFactors(), c.handoffFactors()
	if c.Mixed != nil {
		c.Mixed.Working.cacheFactors()
		c.Mixed.Stuck.cacheFactors()
	}
}

func (c *sweepCell) waitFactor(thousandths int) float64 { return c.waitFactors()[thousandths] }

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
			return rounded(math.Exp(studentT(n-1)*math.Sqrt(squares/float64(n-1)/float64(n))), 6)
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
		ns, atLeast := percentile(&merged.finished, &merged.unfinished, thousandths)
		if atLeast || merged.finished.n < max(5, 1000/min(thousandths, 1000-thousandths)) {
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

// percentile estimates a percentile of waits. If too many are unfinished to tell, it lies at or beyond the end of the
// curve.
func percentile(finished, unfinished *histogram, thousandths int) (ns int64, atLeast bool) {
	last := int64(-1)
	for ns, share := range survival(finished, unfinished) {
		if last = ns; reaches(share, thousandths) {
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

// reaches reports whether a cumulative share is at or beyond a percentile, allowing for rounding.
func reaches(share float64, thousandths int) bool { return share >= float64(thousandths)/1000-1e-9 }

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
	points := s.only(func(c *sweepCell) bool { return !c.Real && !c.setApart && c.hasWaits() })
	switch without := len(points.only(func(c *sweepCell) bool { return c.waitFactor(k.quantile) == 0 }).cells); {
	case without == 0:
		return ""
	case without < len(points.cells):
		return " Too few runs or waits for an interval at " + quantity.Plural(without, "point") + "."
	case !s.some(func(c *sweepCell) bool { return c.WaitFactors != nil }):
		return notRecordedNote
	}
	return " Too few runs or waits for confidence intervals."
}
