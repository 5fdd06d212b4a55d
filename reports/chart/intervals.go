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
)

// factorsOf computes the intervals of percentiles over saved runs. A shrunk run or a repeated seed is no independent
// observation, so with one of those there are none.
func factorsOf(samples []Sample, take func(*measure.Run) measure.Distribution, percentiles []int) factors {
	var dealt batches
	seen := map[uint64]bool{}
	for i, s := range samples {
		if len(samples) == 1 || chronicle.Shrunk(&s.Header) || seen[s.Header.Seed] {
			return factors{}
		}
		seen[s.Header.Seed] = true
		dealt.add(i, take(s.Run), nil)
	}
	return dealt.factors(percentiles)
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
	return []string{decimal(float64(ns)/factor/1e9, 9), decimal(float64(ns)*factor/1e9, 9)}
}

// median is that percentile in thousandths.
const median = 500

// intervalBars draws the intervals of medians along the time axis of a distribution. Its CSV has those of the other
// percentiles.
type intervalBars struct {
	figure              *Figure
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
	at, shown, x := onAxis(ns), math.Min(factor, 10), &b.figure.x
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
		text = " Bars are 95 % confidence intervals of the median."
		if b.missing > 0 {
			text += " The runs allow no interval for " + quantity.Plural(b.missing, "median") + "."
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
