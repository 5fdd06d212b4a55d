package chart

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

const (
	meansNote = "Means over seeds; bars are 95 % confidence intervals."
	waitsNote = "Over all seeds. An unfinished wait counts for as long as it lasted (Kaplan-Meier estimate)."
	realNote  = " Hollow marks are one run each on a real server."
)

// The legend's entries for marks that any line can have.
var (
	atLeastMark   = series{name: "lower bound: too many waits are unfinished", dot: glyph(black, 5, arrow{})}
	realMark      = series{name: "real server", dot: glyph(grey, 4.5, polygon{hollow: true})}
	saturatedMark = series{name: "limited by the load generator", dot: glyph(black, 2.5, cross{})}
)

// lines is a figure under construction.
type lines struct {
	*Figure

	curves                   [][]series // of each line: itself, its bars, its real points
	atLeast, real, saturated plotter.XYs
}

// point is an estimate at its place on the horizontal axis.
type point struct {
	estimate

	x    float64
	cell *sweepCell
}

// newLines begins a chart with the kind's vertical axis.
func (s *sweep) newLines(k *sweepKind, title string, x, y axis, columns ...string) *lines {
	if y.label = s.label(k.name, y.label); y.logarithmic {
		y.label += " (log scale)"
	}
	if title += ": " + s.first.Scenario; s.oneLock() && s.first.Besides != "" { // the legend does not name the lock
		title += ", " + s.label(s.first.Lock, s.first.Lock)
	}
	return &lines{Figure: &Figure{
		title: title, x: x, y: y,
		rows: [][]string{append([]string{"implementation", s.first.Quantity, "figure"}, columns...)},
	}}
}

// overQuantity begins a chart over the quantity that was varied, and returns the places of its values.
func (s *sweep) overQuantity(k *sweepKind, title string, y axis) (*lines, []float64) {
	x, places := quantityAxis(s.quantityLabel(s.first.Quantity), s.values)
	return s.newLines(k, title, x, y, k.column, "least", "greatest", "ci_low", "ci_high"), places
}

// points collects those of a line that are known.
func (l sweepLine) points(places []float64, of func(*sweepCell) (estimate, bool)) (all []point) {
	for _, cells := range [][]*sweepCell{l.cells, l.real} {
		for i, c := range cells {
			if c == nil {
				continue
			}
			if e, known := of(c); known {
				all = append(all, point{e, places[i], c})
			}
		}
	}
	return all
}

// tabulate adds points to the CSV.
func (l *lines) tabulate(name, what string, points []point) {
	for _, p := range points {
		l.rows = append(l.rows, append(p.labels(name, what), decimalsOf(p.value, p.least, p.greatest, p.low, p.high)...))
	}
}

// labels are the first columns of a point's row.
func (p point) labels(name, what string) []string {
	if p.cell.Real {
		what += " real"
	}
	if p.atLeast {
		what += " lower bound"
	}
	return []string{name, p.cell.Value, strings.TrimSpace(what)}
}

func decimalsOf(values ...float64) (texts []string) {
	for _, v := range values {
		texts = append(texts, strconv.FormatFloat(v, 'f', 6, 64))
	}
	return texts
}

// add draws the i-th line. One that equals an earlier line is not drawn over it: the legend says so.
func (l *lines) add(i int, look draw.LineStyle, name string, points []point) {
	shape := shapes[i%len(shapes)]
	line := series{name: name, line: look, dot: glyph(look.Color, 2.75, shape)}
	// Bars stand at their true place. Caps of different widths tell those of several lines apart.
	bars := series{line: draw.LineStyle{Color: look.Color, Width: 0.75}, caps: 2 + vg.Length(i%5)}
	shape.hollow = true
	measured := series{dot: glyph(look.Color, 4.5, shape)}
	for _, p := range points {
		at := plotter.XY{X: p.x, Y: p.value}
		if p.atLeast {
			l.atLeast = append(l.atLeast, at)
		}
		if p.cell.Saturated {
			l.saturated = append(l.saturated, at)
		}
		if p.cell.Real {
			measured.dots, l.real = append(measured.dots, at), append(l.real, at)
			continue
		}
		line.dots = append(line.dots, at)
		if l.y.logarithmic {
			p.low = max(p.low, p.value/10)
		} else if l.y.high > 0 {
			p.high = min(p.high, l.y.high)
		}
		if p.low < p.high {
			bars.lines = append(bars.lines, plotter.XYs{{X: p.x, Y: p.low}, {X: p.x, Y: p.high}})
		}
	}
	line.lines = []plotter.XYs{line.dots}
	own := []series{line, bars, measured}
	for _, earlier := range l.curves {
		if slices.EqualFunc(earlier, own, func(a, b series) bool {
			return slices.Equal(a.dots, b.dots) && slices.EqualFunc(a.lines, b.lines, slices.Equal)
		}) {
			earlier[0].name += " = " + name
			return
		}
	}
	l.curves = append(l.curves, own)
}

// fitted completes the figure, and gives its vertical axis room for all points.
func (l *lines) fitted() (*Figure, error) {
	l.series = slices.Concat(l.curves...)
	if len(l.real) > 0 {
		l.series, l.caption = append(l.series, realMark), l.caption+realNote
	}
	for i, mark := range []series{saturatedMark, atLeastMark} {
		if mark.dots = [...]plotter.XYs{l.saturated, l.atLeast}[i]; len(mark.dots) > 0 {
			l.series = append(l.series, mark)
		}
	}
	low, high := math.Inf(1), math.Inf(-1)
	for _, s := range l.series {
		for _, at := range append(slices.Concat(s.lines...), s.dots...) {
			low, high = min(low, at.Y), max(high, at.Y)
		}
	}
	switch {
	case low > high || l.y.logarithmic && low <= 0:
		return nil, errors.New("no run has this measurement")
	case l.y.logarithmic:
		room := max(1.25, math.Pow(high/low, 0.07), math.Sqrt(2.5*low/high)) // the last leaves room for a labelled tick
		l.y.low, l.y.high = low/room, high*room
	case l.y.high == 0:
		l.y.high = max(high, 1e-3) * 1.08
	default:
		l.y.high *= 1.04
	}
	return l.Figure, nil
}

// againstQuantity draws a line for each lock.
func againstQuantity(s *sweep, k *sweepKind) (*Figure, error) {
	l, places := s.overQuantity(k, k.title, k.y)
	what, nonzero := "", false
	if l.caption = k.note + meansNote; k.quantile > 0 {
		l.caption, what = waitsNote, fmt.Sprint("p", k.quantile/10)
	} else if !s.some(func(c *sweepCell) bool { return c.Measured > 1 }) {
		l.caption = k.note + "One run for each point."
	}
	for i, line := range s.lines {
		points := line.points(places, k.point)
		nonzero = nonzero || slices.ContainsFunc(points, func(p point) bool { return p.value > 0 })
		l.add(i, curve(i), line.name, points)
		l.tabulate(line.name, what, points)
	}
	if k.none != "" && !nonzero {
		return nil, errors.New(k.none)
	}
	return l.fitted()
}

// medianWait draws the median. Its CSV also has the 99th percentile.
func medianWait(s *sweep, k *sweepKind) (*Figure, error) {
	f, err := againstQuantity(s, k)
	if err != nil {
		return nil, err
	}
	table, tail := &lines{Figure: f}, &sweepKind{quantile: 990}
	for _, line := range s.lines {
		table.tabulate(line.name, "p99", line.points(ordinals(len(s.values)), tail.point))
	}
	return f, nil
}

// againstThroughput draws a quantile of the wait against throughput, with a point for each value of the quantity.
func againstThroughput(s *sweep, k *sweepKind) (*Figure, error) {
	x := axis{label: s.label(throughputKind, "grants per second"), ticks: decimals}
	l := s.newLines(k, k.title, x, k.y, "grants_per_s", "wait_s")
	least, most := math.Inf(1), 0.0
	for i, line := range s.lines {
		points := line.points(ordinals(len(s.values)), k.point)
		for j := range points {
			p := &points[j]
			p.x = p.cell.Figures[throughputKind].Mean
			least, most = min(least, p.x), max(most, p.x)
			l.rows = append(l.rows, append(p.labels(line.name, fmt.Sprint("p", k.quantile/10)), decimalsOf(p.x, p.value)...))
		}
		if l.add(i, curve(i), line.name, points); len(points) > 0 {
			start := &l.curves[len(l.curves)-1][0]
			at := plotter.XY{X: points[0].x, Y: points[0].value}
			start.texts = []placedText{{at: at, text: points[0].cell.Value, color: start.line.Color, beside: true}}
		}
	}
	room := max(most-least, most/5, 1e-3) / 12
	l.x.low, l.x.high = max(least-room, 0), most+room
	var values []string
	for _, v := range s.values {
		values = append(values, v.text)
	}
	l.caption = fmt.Sprintf("Each line starts at its label and joins %s = %s. %s", s.quantityLabel(s.first.Quantity),
		strings.Join(values, ", "), waitsNote)
	return l.fitted()
}

// waitDistribution draws the share of waits that ended within a time.
func waitDistribution(s *sweep, _ *sweepKind) (*Figure, error) {
	f, err := waits(s.at("Wait", func(c *sweepCell) *histogram { return &c.Waits }))
	if err != nil {
		return nil, err
	}
	f.caption, f.rows = waitsNote, f.rows[:1]
	for i, line := range s.lines {
		c, steps := line.cells[0], plotter.XYs{{X: f.x.low}}
		for ns, share := range survival(&c.Waits, &c.Unfinished) {
			steps = append(steps, plotter.XY{X: onAxis(ns), Y: steps[len(steps)-1].Y}, plotter.XY{X: onAxis(ns), Y: share})
			f.rows = append(f.rows, []string{line.name, secondsOf(ns), strconv.Itoa(c.Waits.counts[ns]), decimal(share, 6)})
		}
		f.series[i].lines = []plotter.XYs{steps}
	}
	return f, nil
}
