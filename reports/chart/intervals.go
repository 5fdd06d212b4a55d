package chart

import (
	"fmt"
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/chronicle"
	"github.com/picklock-dev/picklock/reports/stats"
	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/reports/wording"
)

// factorsOf computes the intervals of percentiles over saved runs. A shrunk run or a repeated seed is no independent
// observation, so with one of those there are none.
func factorsOf(samples []Sample, take func(*measure.Run) measure.Distribution, percentiles []int) stats.Factors {
	var dealt stats.Batches
	seen := map[uint64]bool{}
	for i, s := range samples {
		if len(samples) == 1 || chronicle.Shrunk(&s.Header) || seen[s.Header.Seed] {
			return stats.Factors{}
		}
		seen[s.Header.Seed] = true
		dealt.Add(i, take(s.Run), nil)
	}
	return dealt.Factors(percentiles)
}

// intervalColumns names the CSV columns of the number of runs and of the intervals of percentiles.
func intervalColumns(percentiles []int) []string {
	columns := []string{"runs"}
	for _, q := range percentiles {
		columns = append(columns, fmt.Sprintf("p%d_low_s", q/10), fmt.Sprintf("p%d_high_s", q/10))
	}
	return columns
}

// intervalCells has the ends of an interval for a CSV, or two empty cells.
func intervalCells(ns int64, factor float64) []string {
	if factor == 0 || ns == 0 {
		return []string{"", ""}
	}
	return []string{wording.Decimal(float64(ns)/factor/1e9, 9), wording.Decimal(float64(ns)*factor/1e9, 9)}
}

// median is that percentile in thousandths.
const median = 500

// intervalBars draws the intervals of some percentiles along the time axis of a distribution. Its CSV has those of the
// others too.
type intervalBars struct {
	figure              *Figure
	of, noun            string // the percentiles in a sentence, and one of them
	drawn, missing, cut int
}

func intervalSeries(c color.Color) series {
	return series{line: draw.LineStyle{Color: c, Width: 0.75}, dot: circle(c, 1.25), caps: 2, horizontal: true}
}

// add draws one interval at the height y, and widens the axis for it by up to a factor of 10.
func (b *intervalBars) add(s *series, ns int64, factor, y float64) {
	if factor == 0 || ns == 0 {
		b.missing++
		return
	}
	b.drawn++
	at, shown, x := stats.AxisSeconds(ns), math.Min(factor, 10), &b.figure.x
	ends := plotter.XYs{{X: at / shown, Y: y}, {X: at * shown, Y: y}}
	if shown < factor {
		s.uncapped = append(s.uncapped, ends...)
		b.cut++
	}
	x.low, x.high = min(x.low, ends[0].X/1.1), max(x.high, ends[1].X*1.1)
	s.lines, s.dots = append(s.lines, ends), append(s.dots, plotter.XY{X: at, Y: y})
}

// explain says in the caption and the note what the bars are, or why there are none.
func (b *intervalBars) explain(all []pooled) {
	var text string
	switch {
	case b.drawn > 0:
		text = " Bars are 95 % confidence intervals of " + b.of + "."
		if b.missing > 0 {
			text += " The runs allow no interval for " + quantity.Plural(b.missing, b.noun) + "."
		}
		if b.cut > 0 {
			text += cutNote
		}
	case !slices.ContainsFunc(all, func(d pooled) bool { return d.factors != nil }):
		text = notRecordedNote
	default:
		text = " Too few independent runs or values for confidence intervals."
	}
	b.figure.caption += text
	b.figure.note += text
	if b.drawn > 0 {
		b.figure.caption += " The intervals are from batches of runs."
	}
}

const notRecordedNote = " Confidence intervals were not recorded."

// percentilesNote says how the percentiles of the wait and their intervals were estimated.
func (s *sweepGrid) percentilesNote(k *sweepKind) string {
	if !s.Some(func(c *sweep.Cell) bool { return c.WaitFactor(k.Quantile) > 0 }) {
		return waitsNote + s.lackOfIntervals(k)
	}
	return waitsNote + " The 95 % confidence intervals are from batches of runs." + s.lackOfIntervals(k)
}

// lackOfIntervals says why percentiles have no interval; "" if all have one, or if the kind shows none.
func (s *sweepGrid) lackOfIntervals(k *sweepKind) string {
	if k.Quantile == 0 {
		return ""
	}
	points := s.Only(func(c *sweep.Cell) bool { return !c.Real && !c.SetApart && c.HasWaits() })
	switch without := len(points.Only(func(c *sweep.Cell) bool { return c.WaitFactor(k.Quantile) == 0 }).Cells); {
	case without == 0:
		return ""
	case without < len(points.Cells):
		return " Too few runs or waits for an interval at " + quantity.Plural(without, "point") + "."
	case !s.Some(func(c *sweep.Cell) bool { return c.WaitFactors != nil }):
		return notRecordedNote
	}
	return " Too few runs or waits for confidence intervals."
}
