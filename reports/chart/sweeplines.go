package chart

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/stats"
	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/reports/wording"
)

const (
	meansNote = "Means over runs; bars are 95 % confidence intervals."
	waitsNote = "Over the waits of all runs. An unfinished wait counts for as long as it lasted (Kaplan-Meier estimate)."
	cutNote   = " A bar without a cap goes on beyond a factor of 10."
	edgeNote  = " A bar without a cap is cut off."
	realNote  = " Hollow marks are one run each on a real server; one that was moved aside is tied to its place."
)

const apartNote = " If only some runs of a setting were stuck, they stand apart and the line joins the others."

// The legend's entries for marks that any line can have.
var (
	atLeastMark   = series{name: "lower bound: too many waits are unfinished", dot: glyph(black, 5, arrow{})}
	realMark      = series{name: "real server", dot: glyph(grey, markRadius, polygon{hollow: true})}
	saturatedMark = series{name: "limited by the load generator", dot: glyph(black, markRadius, slash{})}
)

// lines is a figure under construction.
type lines struct {
	*Figure

	kind      *sweepKind
	setsScale func(*sweep.Cell) bool // see scaleSetters
	ceiling   float64                // no value can exceed it

	curves         []drawnLine
	predicted      []series
	beyond, atEdge int       // marked points that lie beyond the axes, and bars that the axis cuts
	full           int       // see FullRuns
	fewer, missing int       // simulated points with fewer runs, and with none
	bars, cut      int       // error bars, and their ends that are not drawn
	lack           string    // see lackOfIntervals
	places         []float64 // of the quantity's values; nil if the horizontal axis shows a measure
	quantity       string    // stands before its values in the legend, if the axis shows a formula of it
	formulas       string    // ends the caption: what the axis and the predicted curves show
	joined         bool      // a line stands for several with the same points
	refusedLog     bool      // a logarithmic scale was chosen, and cannot show the values
}

// drawnLine is a line with its error bars.
type drawnLine struct {
	name               lineName
	line, bars, bounds series
	apart              series // the dots of stuck runs, which the line does not join
	points             []point
	shape              polygon
	marks              []series // of flaws
}

// point is an estimate at its place on the horizontal axis.
type point struct {
	stats.Estimate

	x     float64
	cell  *sweep.Cell
	label string
	// flaws are marked at the point.
	flaws []*sweep.Flaw
	// runsApart counts the stuck runs that have a point of their own at the same value.
	runsApart int
}

// newLines begins a chart with the kind's vertical axis.
func (s *sweepGrid) newLines(k *sweepKind, title string, x, y axis, columns ...string) *lines {
	if y.label = s.Label(k.Name, y.label); y.logarithmic {
		y.label += " (log scale)"
	}
	f := &Figure{
		title: title + ": " + s.subject(), x: x, y: y,
		rows: [][]string{
			slices.Concat([]string{"implementation", s.first.Quantity, "figure"}, columns,
				[]string{"runs", sweep.VariedColumns[0]}, besidesNames(s.first.Besides)),
		},
	}
	return &lines{
		Figure: f, kind: k, setsScale: s.scaleSetters(k), ceiling: cmp.Or(y.high, math.Inf(1)), full: s.full,
		lack: s.lackOfIntervals(k),
	}
}

// overQuantity begins a chart over the quantity that was varied, and returns the places of its values.
func (s *sweepGrid) overQuantity(k *sweepKind, title string, y axis, measured []float64) (*lines, []float64) {
	xScale, yScale := s.scales(k, measured)
	x, places := s.horizontalAxis(xScale)
	l := s.newLines(k, title, x, y.on(yScale), k.Column, "least", "greatest", "ci_low", "ci_high")
	l.places = places
	if s.Axis != nil {
		l.quantity, l.formulas = s.QuantityLabel(s.first.Quantity)+" = ", s.axisNote()
	}
	l.refusedLog = s.XScale == Logarithmic && !l.x.logarithmic || s.YScale == Logarithmic && !l.y.logarithmic
	return l, places
}

// points collects those of a line that are known, and counts the others.
func (l *lines) points(line sweepLine, places []float64, of func(*sweep.Cell) (stats.Estimate, bool)) (all []point) {
	l.missing += len(places)
	for i, c := range slices.Concat(line.cells, line.real) {
		if c == nil {
			continue
		}
		before := len(all)
		for _, group := range []*sweep.Cell{c, c.StuckGroup} {
			if group == nil {
				continue
			}
			if e, known := of(group); known {
				all = append(all, point{Estimate: e, x: places[i%len(places)], cell: group})
			}
		}
		switch added := all[before:]; len(added) {
		case 0:
			continue
		case 1: // it also has the marks of a group without a value
			added[0].flaws = l.kind.FlawsOf(c, c.StuckGroup)
		default:
			added[0].flaws, added[1].flaws = l.kind.FlawsOf(c), l.kind.FlawsOf(c.StuckGroup)
			added[0].runsApart = added[1].Runs
		}
		if !c.Real {
			l.missing--
		}
	}
	return all
}

// tabulate adds points to the CSV.
func (l *lines) tabulate(name, what string, points []point) {
	for _, p := range points {
		cells := decimalsOf(p.Value, p.Least, p.Greatest, p.Low, p.High)
		if p.NoRange {
			cells[1], cells[2] = "", ""
		}
		l.rows = append(l.rows, p.row(name, what, cells))
	}
}

func (p point) row(name, what string, values []string) []string {
	if p.cell.Real {
		what += " real"
	}
	if p.cell.SetApart {
		what += " stuck"
	}
	if p.AtLeast {
		what += " lower bound"
	}
	labels := []string{name, p.cell.Value, strings.TrimSpace(what)}
	return slices.Concat(labels, values, []string{strconv.Itoa(p.Runs), sweep.NumberCell(p.cell.Value)},
		besidesValues(p.cell.Besides))
}

// besidesNames names the last columns of a CSV, which has one for each further quantity of a sweep.
func besidesNames(besides string) []string {
	names, _ := sweep.BesidesColumns(besides)
	return names
}

func besidesValues(besides string) []string {
	_, values := sweep.BesidesColumns(besides)
	return values
}

func decimalsOf(values ...float64) (texts []string) {
	for _, v := range values {
		texts = append(texts, strconv.FormatFloat(v, 'f', 6, 64))
	}
	return texts
}

// lineName says whose line it is, and in a figure of several findings what it counts.
type lineName struct{ whose, counted string }

func (n lineName) String() string {
	if n.whose == "" || n.counted == "" {
		return strings.TrimSpace(n.counted + n.whose)
	}
	return n.whose + ": " + n.counted
}

// add adds the i-th line. One that equals an earlier line of the same measure is not drawn over it: the legend says so.
func (l *lines) add(i int, look draw.LineStyle, name lineName, points []point) {
	for k := range l.curves {
		mayJoin := len(points) > 0 && l.curves[k].name.counted == name.counted
		if mayJoin && slices.EqualFunc(l.curves[k].points, points, func(a, b point) bool {
			return a.x == b.x && a.Estimate == b.Estimate && a.cell.Real == b.cell.Real &&
				a.cell.SetApart == b.cell.SetApart && slices.Equal(a.flaws, b.flaws)
		}) {
			l.curves[k].name.whose += " = " + name.whose
			l.curves[k].line.name, l.joined = l.curves[k].name.String(), true
			return
		}
	}
	shape := shapes[i%len(shapes)]
	l.curves = append(l.curves, drawnLine{
		name:   name,
		line:   series{name: name.String(), line: look, dot: glyph(look.Color, 2.75, shape)},
		bars:   series{line: draw.LineStyle{Color: look.Color, Width: 0.75}, caps: 1.5},
		bounds: series{dot: glyph(look.Color, atLeastMark.dot.Radius, arrow{})},
		apart:  series{dot: glyph(look.Color, 2.75, shape)},
		points: points, shape: shape,
	})
}

// drawPoints gives a line its dots, bars, marks and labels. The axes must be final.
func (l *lines) drawPoints(c *drawnLine) {
	color, hollow := c.line.line.Color, c.shape
	hollow.hollow = true
	for i, p := range c.points {
		at, value := l.place(p)
		label := looseLabel{at: at, color: legible(color)}
		for _, f := range p.flaws {
			c.marks = append(c.marks, series{name: flawMarks[f].legend, dot: flawMarks[f].glyph, dots: plotter.XYs{at}})
			label.clearance = flawRadius - 3
		}
		if p.cell.Real {
			l.loose.marks = append(l.loose.marks, p.realMark(at, glyph(color, markRadius, hollow)))
			label.text = p.cell.ShortRunMark()
		} else {
			if p.cell.SetApart {
				c.apart.dots = append(c.apart.dots, at)
			} else {
				c.line.dots = append(c.line.dots, at)
			}
			if value == "" && !p.cell.SetApart {
				l.addBar(&c.bars, p)
			}
			if p.AtLeast {
				c.bounds.dots = append(c.bounds.dots, at)
			}
			if l.runsLabel(p) != "" && !p.cell.SetApart {
				l.fewer++
			}
			label.text, label.rank = l.labelOf(p, endsLine(c.points, i))
		}
		if value != "" {
			label.text, label.rank = strings.TrimSuffix(value+", "+label.text, ", "), requiredLabel
			l.beyond++
		}
		if label.text != "" {
			l.loose.labels = append(l.loose.labels, label)
		}
	}
	c.line.lines = []plotter.XYs{c.line.dots}
}

// endsLine reports whether a point is the first or the last one that its line joins.
func endsLine(points []point, i int) bool {
	return i == 0 || !slices.ContainsFunc(points[i+1:], func(p point) bool { return !p.cell.Real && !p.cell.SetApart })
}

// runsLabel says how many runs a point rests on, if some are lacking. Where the stuck runs are drawn apart and
// account for all of those, only they get a label.
func (l *lines) runsLabel(p point) string {
	switch {
	case p.cell.SetApart:
		return fmt.Sprintf("%d of %d runs", p.Runs, l.full)
	case p.Runs+p.runsApart == l.full:
		return ""
	}
	return fewerRuns(p.Runs, l.full)
}

// labelOf words the label of a simulated point.
func (l *lines) labelOf(p point, endsLine bool) (string, labelRank) {
	switch fewer, mark := l.runsLabel(p), p.cell.ShortRunMark(); {
	case fewer != "":
		return strings.TrimPrefix(p.label+", "+fewer, ", ") + mark, requiredLabel
	case mark != "":
		return p.label + mark, requiredLabel
	case endsLine:
		return p.label, endLabel
	}
	return p.label, innerLabel
}

// addBar draws a point's interval, without a cap where it is cut.
func (l *lines) addBar(bars *series, p point) {
	if p.Low >= p.High {
		return
	}
	low, high := l.bar(p)
	if low < l.y.low || high > l.y.high {
		l.atEdge++
	}
	ends := plotter.XYs{{X: p.x, Y: max(low, l.y.low)}, {X: p.x, Y: min(high, l.y.high)}}
	for i, whole := range []float64{p.Low, min(p.High, l.ceiling)} {
		if ends[i].Y != whole {
			bars.uncapped = append(bars.uncapped, ends[i])
			l.cut++
		}
	}
	bars.lines = append(bars.lines, ends)
	l.bars++
}

// legendName says why a line has no points, and names the flaws that have no point to mark.
func (l *lines) legendName(line sweepLine, name string, points []point) string {
	var values, starved []string
	var starvedWords string
	var unmarked []*sweep.Cell
	for _, c := range line.cells {
		drawn := func(p point) bool { return p.cell == c || p.cell == c.StuckGroup }
		if c != nil && len(l.kind.FlawsOf(c, c.StuckGroup)) > 0 && !slices.ContainsFunc(points, drawn) {
			values, unmarked = append(values, c.ValueLabel()), append(unmarked, c, c.StuckGroup)
		}
		if c != nil && l.kind.Starvation(c) != "" {
			starved, starvedWords = append(starved, c.ValueLabel()), l.kind.Starvation(c)
		}
	}
	if len(starved) > 0 {
		name += " (a client " + starvedWords + " at " + l.quantity + strings.Join(starved, ", ") + ")"
	}
	switch {
	case len(values) > 0:
		return fmt.Sprintf("%s (no value at %s: %s)", name, l.quantity+strings.Join(values, ", "),
			sweep.FlawWords(l.kind.FlawsOf(unmarked...)))
	case len(points) > 0, len(starved) > 0:
		return name
	case !line.ran:
		return name + " (not run)"
	case l.kind.having != "" && slices.ContainsFunc(line.cells, func(c *sweep.Cell) bool { return c != nil }):
		return name + " (no run with " + l.kind.having + ")"
	}
	return name + " (no value)"
}

func (p point) realMark(at plotter.XY, shape draw.GlyphStyle) looseMark {
	mark := looseMark{at, []draw.GlyphStyle{shape}}
	if p.cell.Saturated {
		mark.glyphs = append(mark.glyphs, saturatedMark.dot)
	}
	if p.AtLeast {
		mark.glyphs = append(mark.glyphs, atLeastMark.dot)
	}
	return mark
}

// fitted fits the vertical axis and completes the figure.
func (l *lines) fitted() (*Figure, error) {
	var points []point
	for _, c := range l.curves {
		points = append(points, c.points...)
	}
	if err := l.fitVertical(points); err != nil {
		return nil, err
	}
	for i := range l.curves {
		c := &l.curves[i]
		l.drawPoints(c)
		l.series = append(l.series, c.line, c.bars)
	}
	for _, c := range l.curves {
		if len(c.bounds.dots) > 0 {
			l.series = append(l.series, c.bounds)
		}
		if len(c.apart.dots) > 0 {
			l.series = append(l.series, c.apart)
		}
		l.series = append(l.series, c.marks...)
	}
	l.series = append(l.series, l.predicted...)
	l.loose.around = l.series
	if len(l.loose.marks) > 0 {
		l.series, l.caption = append(l.series, realMark), l.caption+realNote
	}
	if slices.ContainsFunc(points, func(p point) bool { return p.cell.Saturated }) {
		l.series = append(l.series, saturatedMark)
	}
	if slices.ContainsFunc(points, func(p point) bool { return p.AtLeast }) {
		l.series = append(l.series, atLeastMark)
	}
	l.explain(l.dodge())
	l.caption = wording.Sentences(l.caption, l.formulas)
	return l.Figure, nil
}

// explain says in the caption and the note how to read the points and bars.
func (l *lines) explain(dodged bool) {
	place, isDivided := "point", slices.ContainsFunc(l.curves, func(c drawnLine) bool { return len(c.apart.dots) > 0 })
	if isDivided {
		place = "setting" // its runs can make two points
	}
	l.explainRuns(place, l.kind.having, l.full, l.fewer, l.missing)
	if l.bars > 0 {
		l.note += " Bars are 95 % confidence intervals."
	}
	both := ""
	if l.atEdge > 0 {
		both += edgeNote
	} else if l.cut > 0 {
		both += cutNote
	}
	if isDivided {
		both += apartNote
	}
	if l.beyond > 0 {
		both += beyondNote
	}
	if dodged {
		both += dodgeNote
	}
	if l.refusedLog {
		both += " These values do not suit a log scale."
	}
	l.caption, l.note = l.caption+both, l.note+l.lack+both
	if l.joined {
		l.caption += ` Names joined by " = " in the legend have identical results, and share one line.`
	}
}

// againstQuantity draws a line for each lock.
func againstQuantity(s *sweepGrid, k *sweepKind) (*Figure, error) {
	l, places := s.overQuantity(k, k.title, k.y, s.Only(s.scaleSetters(k)).Values(k.Point))
	what, nonzero := "", false
	if l.caption = k.note + meansNote; k.Quantile > 0 {
		l.caption, what = s.percentilesNote(k), fmt.Sprint("p", k.Quantile/10)
	} else if !s.Some(func(c *sweep.Cell) bool { return c.Measured > 1 }) {
		l.caption = strings.TrimSpace(k.note)
	}
	for i, line := range s.lines {
		points := l.points(line, places, k.Point)
		nonzero = nonzero || slices.ContainsFunc(points, func(p point) bool { return p.Value > 0 })
		l.add(i, line.look, lineName{whose: l.legendName(line, line.words, points)}, points)
		l.tabulate(line.name, what, points)
	}
	if k.WhyNone != "" && !nonzero {
		return nil, errors.New(k.WhyNone)
	}
	s.addPredictions(l)
	return l.fitted()
}

// medianWait draws the median. Its CSV also has the 99th percentile.
func medianWait(s *sweepGrid, k *sweepKind) (*Figure, error) {
	f, err := againstQuantity(s, k)
	if err != nil {
		return nil, err
	}
	table, tail := &lines{Figure: f, kind: k}, sweep.MetricNamed("wait-p99")
	for _, line := range s.lines {
		table.tabulate(line.name, "p99", table.points(line, ordinals(len(s.values)), tail.Point))
	}
	return f, nil
}

// againstThroughput draws a quantile of the wait against throughput, with a point for each value of the quantity.
func againstThroughput(s *sweepGrid, k *sweepKind) (*Figure, error) {
	x := axis{label: s.Label(sweep.Throughput, "grants per second"), ticks: decimals}
	l := s.newLines(k, k.title, x, k.y.on(s.YScale), "grants_per_s", "wait_s")
	least, most := math.Inf(1), 0.0
	for i, line := range s.lines {
		points := l.points(line, ordinals(len(s.values)), k.Point)
		for j := range points {
			p := &points[j]
			across := p.cell.Figures[sweep.Throughput]
			p.x, p.Runs, p.label = across.Mean, min(p.Runs, across.N), p.cell.ValueLabel()
			if len(s.lines) > 2 && !endsLine(points, j) && !p.cell.SetApart {
				p.label = "" // among many lines, only the ends have room
			}
			if l.setsScale(p.cell) {
				least, most = min(least, p.x), max(most, p.x)
			}
			l.rows = append(l.rows, p.row(line.name, fmt.Sprint("p", k.Quantile/10), decimalsOf(p.x, p.Value)))
		}
		l.add(i, line.look, lineName{whose: l.legendName(line, line.words, points)}, points)
	}
	room := max(most-least, most/5, 1e-3) / 12
	l.x.low, l.x.high = max(least-room, 0), most+room
	values := s.valueWords()
	l.caption = fmt.Sprintf("Each line joins %s = %s; points are labelled where there is room. %s",
		s.QuantityLabel(s.first.Quantity), strings.Join(values, ", "), s.percentilesNote(k))
	f, err := l.fitted()
	if err == nil {
		f.note = fmt.Sprintf("Point labels: %s (%s). %s", s.QuantityLabel(s.first.Quantity), strings.Join(values, ", "),
			f.note)
	}
	return f, err
}

// waitDistribution draws the share of waits that ended within a time.
func waitDistribution(s *sweepGrid, _ *sweepKind) (*Figure, error) {
	return waits(s.pooledWaits("Wait"))
}

// waitTail draws the share of waits that outlasted a time.
func waitTail(s *sweepGrid, _ *sweepKind) (*Figure, error) {
	return survival(s.pooledWaits("Tail of the wait"))
}

func (s *sweepGrid) pooledWaits(title string) (*Figure, []pooled) {
	f, all := s.at(title, func(c *sweep.Cell) pooled {
		if c.TooShortForWaits() {
			return pooled{Histogram: &stats.Histogram{}, unfinished: &stats.Histogram{}, words: " (left out)"}
		}
		return pooled{Histogram: &c.Waits, unfinished: &c.Unfinished, factors: c.WaitFactors}
	})
	f.caption = waitsNote + f.caption
	return f, all
}

func handoffDistribution(s *sweepGrid, _ *sweepKind) (*Figure, error) {
	f, all := s.at("Handoff time", func(c *sweep.Cell) pooled {
		return pooled{Histogram: &c.Handoffs, factors: c.HandoffFactors, words: c.ShortRunMark()}
	})
	return handoffs(f, all, cmp.Or(s.YScale, s.XScale))
}

// fewerRuns labels a simulated point that rests on fewer runs than were asked for.
func fewerRuns(runs, full int) string {
	if runs >= full {
		return ""
	}
	return quantity.Plural(runs, "run")
}

// explainRuns says how many runs the points rest on, in the caption and in the note that replaces it in print. A run
// counts if it has what having names, such as "an overlap".
func (f *Figure) explainRuns(place, having string, full, fewer, missing int) {
	if full == 0 {
		return
	}
	f.caption = strings.TrimSpace(fmt.Sprintf("%s Each %s rests on %s", f.caption, place, quantity.Plural(full, "run")))
	f.note = quantity.Plural(full, "run") + " per " + place
	if fewer > 0 {
		f.caption += ", unless its label gives fewer"
		if having == "" {
			f.note += ", unless a label gives fewer"
		} else {
			f.note += "; labels count the runs with " + having
		}
	}
	if missing > 0 {
		f.caption += "; no run has a value for " + quantity.Plural(missing, place)
	}
	f.caption, f.note = f.caption+".", f.note+"."
}
