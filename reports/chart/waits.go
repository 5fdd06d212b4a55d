package chart

import (
	"errors"
	"slices"
	"strconv"

	"gonum.org/v1/plot/plotter"

	"github.com/picklock-dev/picklock/reports/stats"
	"github.com/picklock-dev/picklock/reports/wording"
)

// waitCurve is one way to draw the distribution of the wait, as a step curve for each lock.
type waitCurve struct {
	column string // of the CSV
	// height is where the curve stands once a share of the waits has ended.
	height func(ended float64) float64
	// marked are the percentiles that get a bar, in thousandths.
	marked    []int
	intervals intervalBars
}

// waits draws the share that had got the lock within a time.
func waits(f *Figure, all []pooled) (*Figure, error) {
	f.y = shareAxis("cumulative share of acquires")
	f.y.high *= 1.04 // keeps the ends of the curves off the frame
	return waitCurve{
		column: "share", height: func(ended float64) float64 { return ended }, marked: []int{median},
		intervals: intervalBars{figure: f, of: "the median", noun: "median"},
	}.draw(f, all)
}

// survival draws the share that was still waiting after a time. Its logarithmic axis shows the rare long waits, which
// a cumulative distribution squeezes against 100 %.
func survival(f *Figure, all []pooled) (*Figure, error) {
	f, err := waitCurve{
		column: "share_longer", height: func(ended float64) float64 { return 1 - ended }, marked: []int{900, 990},
		intervals: intervalBars{figure: f, of: "the 90th and 99th percentiles", noun: "percentile"},
	}.draw(f, all)
	if err != nil {
		return nil, err
	}
	least := 0.1 // at least one decade
	for _, s := range f.series {
		for _, p := range slices.Concat(s.lines...) {
			if p.Y > 0 {
				least = min(least, p.Y)
			}
		}
	}
	f.y = shareAxis("share still waiting (log scale)").on(Logarithmic)
	f.y.low, f.y.high = least/2, 1.25
	f.y = f.y.labelled(least, 1)
	unfinished := false
	for _, s := range f.series {
		if s.horizontal || len(s.lines[0]) == 0 {
			continue
		}
		end := &s.lines[0][len(s.lines[0])-1]
		unfinished = unfinished || end.Y > 0
		end.Y = max(end.Y, f.y.low) // the axis has no zero
	}
	if unfinished {
		const note = " A curve ends above the axis if the run ended during its longer waits."
		f.caption, f.note = f.caption+note, f.note+note
	}
	return f, nil
}

// draw adds the horizontal axis, the CSV, and for each lock a curve and its bars.
func (c waitCurve) draw(f *Figure, all []pooled) (*Figure, error) {
	if total(all) == 0 {
		return nil, errors.New("no acquire succeeded")
	}
	f.x = durationsOf("wait for the lock", all)
	f.rows = [][]string{slices.Concat([]string{"implementation", "wait_s", "count", c.column},
		intervalColumns(stats.WaitPercentiles), besidesNames(all[0].besides))}
	for _, d := range all {
		bars, before := intervalSeries(d.look.Color), 0.0
		var line plotter.XYs
		for ns, ended := range stats.Survival(d.Histogram, d.unfinished) {
			row := []string{
				d.name, wording.Seconds(ns), strconv.Itoa(d.Occurrences(ns)), wording.Decimal(c.height(ended), 6),
				strconv.Itoa(d.runs),
			}
			for _, q := range stats.WaitPercentiles {
				factor := 0.0
				if stats.Reaches(ended, q) && !stats.Reaches(before, q) {
					factor = d.factors[q]
					if slices.Contains(c.marked, q) {
						c.intervals.add(&bars, ns, factor, c.height(float64(q)/1000))
					}
				}
				row = append(row, intervalCells(ns, factor)...)
			}
			at := stats.AxisSeconds(ns)
			line = append(line, plotter.XY{X: at, Y: c.height(before)}, plotter.XY{X: at, Y: c.height(ended)})
			f.rows, before = append(f.rows, append(row, besidesValues(d.besides)...)), ended
		}
		f.series = append(f.series, series{name: d.words, line: d.look, lines: []plotter.XYs{line}}, bars)
	}
	c.intervals.explain(all)
	return f, nil
}
