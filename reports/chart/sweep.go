package chart

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
)

// sweepKind is one kind of plot of a sweep: a line for each lock against the quantity that was varied.
type sweepKind struct {
	name   string
	title  string
	y      axis   // without high it reaches from 0 to the greatest value; a logarithmic one from the least
	column string // of the CSV
	note   string // of the caption
	// figure is what is drawn of a run; its mean over seeds makes the line.
	figure func(*measure.Summary) (value float64, known bool)
	// draw is in place of all that, for what is no mean over seeds.
	draw func(s *sweep) (*Figure, error)
	// greatest says that it shows the greatest value of the quantity alone.
	greatest bool
}

const contended = "Counted from the end of the first hold to the beginning of the last. "

var sweepKinds = []sweepKind{
	{
		name: "throughput", title: "Throughput", y: axis{label: "grants per second", ticks: decimals},
		column: "grants_per_s", note: "Counted from the first acquire to the end of the last hold. ",
		figure: func(m *measure.Summary) (float64, bool) { return throughput(m), m.Span > 0 },
	},
	{name: "wait", draw: waitQuantiles},
	{name: "wait-cdf", greatest: true, draw: func(s *sweep) (*Figure, error) {
		return waits(s.at("Acquire latency", func(p *sweepPoint) *histogram { return &p.waits }))
	}},
	{name: "handoff", greatest: true, draw: func(s *sweep) (*Figure, error) {
		return handoffs(s.at("Handoff time", func(p *sweepPoint) *histogram { return &p.handoffs }))
	}},
	{
		name: "requests", title: "Server requests per grant", column: "requests_per_grant",
		note: contended,
		y:    axis{label: "requests per grant (log scale)", logarithmic: true, ticks: logarithmicTicks(countLabel)},
		figure: func(m *measure.Summary) (float64, bool) {
			return float64(m.Requests) / float64(max(m.Handed, 1)), m.Handed > 0 && m.Requests > 0
		},
	},
	{
		name: "wake-ups", title: "Waiters woken per grant", column: "wake_ups_per_grant", note: contended,
		y: axis{label: "wake-ups per grant", ticks: decimals},
		figure: func(m *measure.Summary) (float64, bool) {
			return float64(m.WakeUps) / float64(max(m.Handed, 1)), m.Handed > 0
		},
	},
	{name: "violated", draw: violatedShare},
	{
		name: "jain", title: "Fairness", y: axis{label: "Jain's fairness index", high: 1.04, ticks: decimals},
		column: "jain_grants",
		note:   "Over grants per client: 1 means equal shares, 1/n that one of n clients got every grant. ",
		figure: func(m *measure.Summary) (float64, bool) { return float64(m.JainGrants) / million, m.Got > 0 },
	},
	{
		name: "overtakes", title: "Most overtakes of a waiter", y: axis{label: "overtakes", ticks: decimals},
		column: "most_overtakes",
		note:   "The largest number of later requests that were granted before one waiter. ",
		figure: func(m *measure.Summary) (float64, bool) {
			return float64(m.Overtakes.Quantile(1000)), len(m.Overtakes) > 0
		},
	},
}

// SweepKinds names the kinds of plots that [DrawSweep] can draw.
func SweepKinds() []string {
	var names []string
	for i := range sweepKinds {
		names = append(names, sweepKinds[i].name)
	}
	return names
}

// DrawSweep draws one kind of plot of a sweep: a line for each lock against the quantity that was varied, over all
// seeds. An error says in one line why these runs do not support it.
func DrawSweep(kind string, runs []measure.SweepRun) (*Figure, error) {
	return totalsOf(runs).Draw(kind)
}

// Draw is DrawSweep for the runs that were added.
func (t *SweepTotals) Draw(kind string) (*Figure, error) {
	i := slices.Index(SweepKinds(), kind)
	if i < 0 {
		return nil, fmt.Errorf("%q is not a kind of sweep plot: want one of %s", kind, strings.Join(SweepKinds(), ", "))
	}
	k := &sweepKinds[i]
	if k.greatest && len(t.cells) > 0 {
		last := slices.MaxFunc(t.cells, func(a, b *sweepCell) int { return cmp.Compare(a.Number, b.Number) })
		t = t.only(func(c *sweepCell) bool { return c.Number == last.Number })
	}
	s, err := newSweep(t)
	if err != nil {
		return nil, err
	}
	draw := k.draw
	if draw == nil {
		draw = func(s *sweep) (*Figure, error) { return k.means(s, i) }
	}
	f, err := draw(s)
	if err != nil {
		return nil, err
	}
	if s.rounded {
		f.caption += roundedNote
	}
	f.tell(s.tally)
	return f, nil
}

// sweep is the runs of a sweep by lock and by value.
type sweep struct {
	quantity string
	scenario string
	find     string       // what is counted; "" = any broken guarantee
	values   []sweepValue // in rising order
	locks    []sweepLock
	tally    tally
	rounded  bool // the plot shows a rounded histogram
}

type sweepValue struct {
	text   string
	number int64
}

// onAxis is the value on a logarithmic axis, which has no zero.
func (v sweepValue) onAxis() float64 {
	if v.isShare() {
		return float64(v.number)
	}
	return float64(max(v.number, 1))
}

// isShare says that the value is a percentage, which has a linear axis.
func (v sweepValue) isShare() bool { return strings.HasSuffix(v.text, "%") }

// sweepLock is one line of a plot, with a point for each value.
type sweepLock struct {
	name   string
	points []sweepPoint
}

// OneLock reports whether all runs are of one lock. Then a line stands for a value of the further quantities.
func OneLock(runs []measure.SweepRun) bool {
	return !slices.ContainsFunc(runs, func(r measure.SweepRun) bool { return r.Name() != runs[0].Name() })
}

func newSweep(t *SweepTotals) (*sweep, error) {
	s := &sweep{tally: tally{results: map[checker.Result]int{}}}
	var parts []string
	for _, r := range t.cells {
		s.quantity, s.scenario, s.find = r.Quantity, r.Scenario, r.Find
		for _, seeds := range r.seeds {
			s.tally.seeds.add(seeds.first, seeds.last)
		}
		parts = append(parts, r.Scenario, r.Name(), r.Quantity+"="+r.Value, fmt.Sprint(r.Lease, r.LatencyLow, r.LatencyHigh))
		s.tally.runs += r.runs
		if s.tally.failed += r.failed; r.measured == 0 {
			continue
		}
		for result, n := range r.results { // order-free: sums
			s.tally.results[result] += n
		}
		if v := (sweepValue{r.Value, r.Number}); !slices.Contains(s.values, v) {
			s.values = append(s.values, v)
		}
	}
	if len(s.values) == 0 {
		return nil, errors.New("no run finished, so there is nothing to draw")
	}
	s.tally.configuration = fingerprint(parts)
	ofOneLock := t.oneLock()
	slices.SortFunc(s.values, func(a, b sweepValue) int { return cmp.Compare(a.number, b.number) })
	for _, r := range t.cells {
		if r.measured == 0 {
			continue
		}
		name := r.Name()
		if ofOneLock && r.Besides != "" {
			name = r.Besides
		}
		k := slices.IndexFunc(s.locks, func(l sweepLock) bool { return l.name == name })
		if k < 0 {
			k = len(s.locks)
			s.locks = append(s.locks, sweepLock{name, make([]sweepPoint, len(s.values))})
		}
		at := slices.Index(s.values, sweepValue{r.Value, r.Number})
		s.locks[k].points[at].merge(&r.sweepPoint)
	}
	return s, nil
}

// at has the title and the values of each lock for a plot about one value of the quantity.
func (s *sweep) at(title string, take func(*sweepPoint) *histogram) (string, []pooled) {
	var all []pooled
	for _, lock := range s.locks {
		values := take(&lock.points[0])
		all, s.rounded = append(all, pooled{lock.name, values}), s.rounded || values.rounded
	}
	return fmt.Sprintf("%s: %s, %s = %s", title, s.scenario, s.quantity, s.values[0].text), all
}

// means draws a figure of single runs: its mean over seeds, with the least and the greatest.
func (k *sweepKind) means(s *sweep, kind int) (*Figure, error) {
	f := s.figure(k.title, k.y, k.column)
	f.caption = k.note + "Mean over seeds; bars show minimum and maximum."
	most := s.addLines(f, func(lock *sweepLock, at int) (mean, low, high float64, known bool) {
		if lock.points[at].measured == 0 {
			return 0, 0, 0, false
		}
		v := lock.points[at].figures[kind]
		return v.sum / float64(v.n), v.low, v.high, v.n > 0
	})
	if k.name == "wake-ups" && most == 0 {
		return nil, errors.New("the server notified no waiter")
	}
	return f.fitted()
}

// addLines adds a line for each lock, with a bar from the least to the greatest at each value of the quantity. It
// returns the greatest of all.
func (s *sweep) addLines(f *Figure, point func(lock *sweepLock, at int) (y, low, high float64, known bool)) float64 {
	most := 0.0
	for i := range s.locks {
		lock := &s.locks[i]
		line, bars := series{line: curve(i)}, series{line: draw.LineStyle{Color: curve(i).Color, Width: 0.75}}
		line.dot = glyph(line.line.Color, 2.5, markers[i%len(markers)])
		for at, value := range s.values {
			if y, low, high, known := point(lock, at); known {
				f.add(&line, lock.name, value, "", [3]float64{y, low, high})
				bars.lines = append(bars.lines, plotter.XYs{{X: value.onAxis(), Y: low}, {X: value.onAxis(), Y: high}})
				most = max(most, high)
			}
		}
		f.addLock(lock.name, line, bars)
	}
	dodge(f.series)
	return most
}

// dodge puts the points of pairs of series, each a line and its error bars, side by side.
func dodge(pairs []series) {
	const widestStep, widestGroup = 5, 18
	n := vg.Length(len(pairs) / 2)
	step := min(widestStep, widestGroup/n)
	for i := range pairs {
		if pairs[i].shift = step * (vg.Length(i/2) - (n-1)/2); i%2 == 1 {
			pairs[i].caps = step * 0.45
		}
	}
}

// quantiles are those that a plot of waits shows, with their dots.
var quantiles = []struct {
	name        string
	thousandths int
	shape       draw.GlyphDrawer
}{{"p50", 500, draw.CircleGlyph{}}, {"p99", 990, draw.RingGlyph{}}}

// waitQuantiles draws quantiles of the waits of all seeds, with a line for each.
func waitQuantiles(s *sweep) (*Figure, error) {
	f := s.figure("Acquire latency", axis{
		label: "acquire latency (log scale)", ticks: logarithmicTicks(durationLabel), logarithmic: true,
	}, "wait_s")
	for i, lock := range s.locks {
		var lines []series
		for _, q := range quantiles {
			line := series{line: curve(i)}
			line.dot = draw.GlyphStyle{Color: line.line.Color, Radius: 3, Shape: q.shape}
			for at := range lock.points {
				d := &lock.points[at].waits
				if s.rounded = s.rounded || d.rounded; d.n == 0 {
					continue
				}
				v := onAxis(d.Quantile(q.thousandths))
				f.add(&line, lock.name, s.values[at], q.name, [3]float64{v, v, v})
			}
			lines = append(lines, line)
		}
		f.addLock(lock.name, lines...)
	}
	for _, q := range quantiles {
		f.series = append(f.series, series{name: q.name, dot: draw.GlyphStyle{Color: grey, Radius: 3, Shape: q.shape}})
	}
	f.caption = "Median (p50) and 99th percentile (p99) of successful acquires, over all seeds."
	return f.fitted()
}

// addLock adds the curves of a lock, each time as many. Those that an earlier lock has as well are not drawn over its
// own: the legend says that the two are equal.
func (f *Figure) addLock(name string, curves ...series) {
	same := func(a, b series) bool {
		return slices.Equal(a.dots, b.dots) && slices.EqualFunc(a.lines, b.lines, slices.Equal)
	}
	for i := 0; i < len(f.series); i += len(curves) {
		if slices.EqualFunc(f.series[i:i+len(curves)], curves, same) {
			f.series[i].name += " = " + name
			return
		}
	}
	curves[0].name = name
	f.series = append(f.series, curves...)
}

// figure is a chart over the quantity that was varied.
func (s *sweep) figure(title string, y axis, column string) *Figure {
	room := max(1.12, math.Pow(s.values[len(s.values)-1].onAxis()/s.values[0].onAxis(), 0.06)) // for dodged points
	x := axis{
		label: strings.Replace(s.quantity, "latency", "one-way latency", 1) + " (log scale)",
		low:   s.values[0].onAxis() / room, high: s.values[len(s.values)-1].onAxis() * room, logarithmic: true,
	}
	if s.values[0].isShare() {
		x = axis{label: "share of " + s.quantity, low: -6, high: 106}
	}
	var ticks plot.ConstantTicks
	for _, v := range s.values {
		tick := plot.Tick{Value: v.onAxis(), Label: v.text}
		if s.quantity == "lease" || s.quantity == "latency" {
			tick.Label = durationLabel(time.Duration(v.number).Seconds())
		}
		ticks = append(ticks, tick)
	}
	x.ticks = ticks
	return &Figure{
		title: title + ": " + s.scenario, x: x, y: y,
		rows: [][]string{{"implementation", s.quantity, "figure", column, "least", "greatest"}},
	}
}

// add adds a point to a line and to the table: a value, and the least and the greatest over seeds.
func (f *Figure) add(line *series, lock string, at sweepValue, what string, values [3]float64) {
	line.dots = append(line.dots, plotter.XY{X: at.onAxis(), Y: values[0]})
	line.lines = []plotter.XYs{line.dots}
	row := []string{lock, at.text, what}
	for _, v := range values {
		row = append(row, strconv.FormatFloat(v, 'f', 6, 64))
	}
	f.rows = append(f.rows, row)
}

// fitted gives the vertical axis room for all lines.
func (f *Figure) fitted() (*Figure, error) {
	low, high := math.Inf(1), math.Inf(-1)
	for _, s := range f.series {
		for _, at := range slices.Concat(s.lines...) {
			low, high = min(low, at.Y), max(high, at.Y)
		}
	}
	switch {
	case low > high:
		return nil, errors.New("no run has this measurement")
	case f.y.logarithmic:
		f.y.low, f.y.high = low/1.25, high*1.25
	case f.y.high == 0:
		f.y.high = max(high, 1e-9) * 1.06
	}
	return f, nil
}
