package chart

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/stats"
	"github.com/picklock-dev/picklock/reports/wording"
)

// timeAxis is the axis of whatever happened in a run.
func timeAxis(from, to time.Duration) axis {
	return axis{
		label: "simulated time (s)", low: from.Seconds(), high: max(to, from+time.Millisecond).Seconds(), ticks: decimals,
	}
}

// queuePlot draws how many waited at a time.
func queuePlot(s Sample) (*Figure, error) {
	const columns = 1000 // as many as can be told apart: changes that are closer are one stroke
	waiting := s.Queue()
	most := slices.Max(append(waiting, 0))
	if most == 0 {
		return nil, errors.New("no client waited for a lock")
	}
	f := &Figure{
		title: "Waiters" + ofRun(&s.Header), x: timeAxis(0, s.End),
		y:       countAxis("waiting clients", float64(most)),
		rows:    [][]string{{"time_s", "waiting", "least", "greatest"}},
		caption: fmt.Sprintf("At most %s waited at the same time.", quantity.Plural(most, "client")),
	}
	line, level := plotter.XYs{{}}, 0
	for next := 0; next < len(waiting); {
		if waiting[next] == level {
			next++
			continue
		}
		at, before, least, greatest := s.Events[next].Time, level, level, level
		for ; next < len(waiting) && s.Events[next].Time <= at+s.End/columns; next++ {
			level = waiting[next]
			least, greatest = min(least, level), max(greatest, level)
		}
		for _, n := range []int{before, least, greatest, level} {
			line = append(line, plotter.XY{X: at.Seconds(), Y: float64(n)})
		}
		f.rows = append(f.rows, []string{
			wording.Seconds(int64(at)), strconv.Itoa(level), strconv.Itoa(least), strconv.Itoa(greatest),
		})
	}
	f.series = []series{{line: curve(0), lines: []plotter.XYs{append(line, plotter.XY{X: f.x.high, Y: float64(level)})}}}
	return f, nil
}

// outcomes tells outcomes apart by colour and by shape, the least remarkable first.
var outcomes = []struct {
	outcome measure.Outcome
	name    string
	counted string // after a number of acquires
	dot     draw.GlyphStyle
}{
	{measure.Done, "succeeded", "", circle(blue, 1.5)},
	{measure.Reentered, "re-entry", "re-entries", glyph(skyBlue, 2.25, draw.RingGlyph{})},
	{measure.Refused, "refused", "refused", glyph(orange, 2.5, draw.PlusGlyph{})},
	{measure.Unknown, "failed", "failed", glyph(black, 2.5, draw.CrossGlyph{})},
	{measure.Open, "never returned", "never returned", glyph(purple, 2.5, draw.TriangleGlyph{})},
}

// latencyPlot draws for each call how long it took.
func latencyPlot(s Sample) (*Figure, error) {
	if len(s.Calls) == 0 {
		return nil, errors.New("this history has no calls")
	}
	f := &Figure{
		title: "Call latency" + ofRun(&s.Header), x: timeAxis(0, s.End), y: latencyAxis(s),
		rows:    [][]string{{"asked_s", "took_s", "f", "outcome", "calls"}},
		caption: "One dot per call, at its start; a call that never returned is measured to the end of the run.",
	}
	dots := thin(s, f.y)
	if len(dots) < len(s.Calls) {
		f.caption = fmt.Sprintf("%d dots stand for %d calls: overlapping dots are drawn once. "+
			"A call that never returned is measured to the end of the run.", len(dots), len(s.Calls))
	}
	for _, d := range dots {
		c := &s.Calls[d.call]
		f.rows = append(f.rows, []string{
			wording.Seconds(int64(c.Time)), wording.Seconds(int64(c.Took)), c.F, c.Outcome.String(), strconv.Itoa(d.calls),
		})
	}
	for _, o := range outcomes {
		one := series{dot: o.dot}
		for _, d := range dots {
			if c := &s.Calls[d.call]; c.Outcome == o.outcome {
				one.name = o.name
				one.dots = append(one.dots, plotter.XY{X: c.Time.Seconds(), Y: max(stats.AxisSeconds(int64(c.Took)), f.y.low)})
			}
		}
		f.series = append(f.series, one)
	}
	return f, nil
}

// latencyAxis has room for all calls. One that the end of the history cut off does not lower it.
func latencyAxis(s Sample) axis {
	low, high := time.Duration(math.MaxInt64), time.Duration(0)
	for i := range s.Calls {
		if high = max(high, s.Calls[i].Took); s.Calls[i].Outcome != measure.Open {
			low = min(low, s.Calls[i].Took)
		}
	}
	return durationAxis("duration of call", min(low, high), high)
}

// dot is a call that is drawn, and how many it stands for.
type dot struct{ call, calls int }

// thin leaves calls out that would be drawn where another one of their outcome is already. A history of few calls is
// drawn whole.
func thin(s Sample, y axis) []dot {
	const few, columns, rows = 2000, 260, 110
	var dots []dot
	place := map[[3]int]int{}
	for i := range s.Calls {
		c := &s.Calls[i]
		height := math.Log(max(stats.AxisSeconds(int64(c.Took)), y.low)/y.low) / math.Log(y.high/y.low)
		cell := [3]int{int(int64(c.Time) / (int64(s.End)/columns + 1)), int(rows * height), int(c.Outcome)}
		if k, taken := place[cell]; taken && len(s.Calls) > few {
			dots[k].calls++
			continue
		}
		place[cell] = len(dots)
		dots = append(dots, dot{i, 1})
	}
	return dots
}
