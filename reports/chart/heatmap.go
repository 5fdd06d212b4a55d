package chart

import (
	"fmt"
	"image/color"
	"math"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/reports/stats"
	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/reports/wording"
)

// NamedFigure is a figure with the name of its files.
type NamedFigure struct {
	Name string
	*Figure
}

// mappedKinds are those that are also drawn as heat maps.
var mappedKinds = []string{sweep.Violated, sweep.Throughput, "wait-p99", sweep.Requests}

// heat is one measurement over two quantities.
type heat struct {
	kind        *sweepKind
	name, title string
	point       func(*sweep.Cell) (stats.Estimate, bool)
	text        func(float64) string
	find        string // what a share counts
}

// HeatMaps draws, for a sweep of exactly two quantities, each lock's main measurements over both. They are named
// KIND-map, then what is counted and the lock, where there are several.
func (s Sweep) HeatMaps() (all []NamedFigure) {
	t := s.Only(func(c *sweep.Cell) bool { return !c.Real })
	names, err := newSweepGrid(s.of(t), kindNamed(sweep.Violated))
	if err != nil || strings.Count(names.first.Besides, "=") != 1 {
		return nil
	}
	for _, h := range names.heats() {
		whole, _ := newSweepGrid(s.of(t), h.kind) // it has the same runs
		least, most := math.Inf(1), 0.0           // all locks share one scale
		shown := whole.Only(func(c *sweep.Cell) bool { return !c.SetApart })
		for _, value := range shown.Only(whole.scaleSetters(h.kind)).Values(h.point) {
			least, most = min(least, value), max(most, value)
		}
		for _, lock := range t.Locks() {
			grid, err := newSweepGrid(s.of(t.Only(func(c *sweep.Cell) bool { return c.Lock == lock })), h.kind)
			if err != nil || most == 0 || least <= 0 && h.kind.y.logarithmic {
				continue
			}
			grid.values, grid.others, grid.full = whole.values, whole.others, whole.full
			name := h.name
			if !t.OneLock() {
				name += " " + lock
			}
			all = append(all, NamedFigure{name, h.draw(grid, h.scale(least, most))})
		}
	}
	return all
}

func (s *sweepGrid) heats() (all []heat) {
	for _, name := range mappedKinds {
		k := kindNamed(name)
		h := heat{kind: k, name: name + "-map", title: s.Label(name, k.y.label), point: k.Point, text: k.valueText}
		if name != sweep.Violated {
			all = append(all, h)
			continue
		}
		for _, find := range s.first.Finds() {
			share := h
			if find != s.first.Find {
				share.name += " " + find
			}
			share.title = s.Label(name, s.Label(find, "runs with "+wording.Find(find, s.OfTable())))
			share.point = sweep.ShareShowing(find)
			share.text, share.find = shareText, find
			all = append(all, share)
		}
	}
	return all
}

func threeDigits(v float64) string { return strconv.FormatFloat(stats.Round(v, 3), 'f', -1, 64) }

// shareText is a whole percentage that is 0 or 100 only if the share is.
func shareText(share float64) string {
	switch percent := math.Round(100 * share); {
	case percent == 0 && share > 0:
		return "<1 %"
	case percent == 100 && share < 1:
		return ">99 %"
	default:
		return fmt.Sprintf("%.0f %%", percent)
	}
}

// scale covers the values of all locks, so that their maps compare. That of a share goes from none to all.
func (h heat) scale(least, most float64) *colorBar {
	switch {
	case h.kind.Name == sweep.Violated:
		return &colorBar{high: 1, text: h.text, shade: violationShade}
	case h.kind.y.logarithmic:
		return &colorBar{low: least, high: max(most, 2*least), logarithmic: true, text: h.text, shade: measureShade}
	}
	return &colorBar{high: most, text: h.text, shade: measureShade}
}

// draw prints the value in each cell, on the shade that the scale has for it.
func (h heat) draw(s *sweepGrid, scale *colorBar) *Figure {
	second, _, _ := strings.Cut(s.first.Besides, "=")
	var rows []sweepValue
	for _, text := range s.others {
		rows = append(rows, sweepValue{text: strings.TrimPrefix(text, second+"=")})
	}
	lock := s.Label(s.first.Lock, s.first.Lock)
	scale.name = lock + ": " + h.title
	columns, _, reversed := s.risingValues()
	inColumns := slices.Clone(s.values)
	if reversed {
		slices.Reverse(inColumns)
	}
	f := &Figure{
		title: scale.name, scale: scale, caption: h.note(s) + "Scenario " + s.first.Scenario + ".",
		x: ordinalAxis(columns), y: ordinalAxis(s.valueLabels(second, rows)),
		rows: [][]string{append(
			[]string{"implementation", s.first.Quantity, second, h.kind.Column, "ci_low", "ci_high", "runs"},
			sweep.VariedColumns...)},
	}
	fewer, intervals := 0, false
	for _, c := range s.Cells {
		e, known := h.point(c)
		if !known || c.SetApart {
			continue
		}
		row := slices.Index(s.others, c.Besides)
		at := plotter.XY{X: float64(slices.Index(inColumns, sweepValue{c.Value, c.Number})), Y: float64(row)}
		if e.Runs < s.full {
			fewer++
		}
		intervals = intervals || h.kind.Quantile > 0 && e.Low < e.High
		f.series = append(f.series, scale.cell(at, e.Value, h.texts(c, e, s.full)))
		f.rows = append(f.rows, slices.Concat([]string{lock, c.Value, rows[row].text}, decimalsOf(e.Value, e.Low, e.High),
			[]string{strconv.Itoa(e.Runs)}, sweep.VariedCells(c.Value, c.Besides)))
	}
	f.fitRows(len(rows))
	missing := len(rows)*len(s.values) - len(f.series)
	if missing > 0 { // the cells that have a value cover it
		f.series = slices.Insert(f.series, 0, series{
			name: "no value", fill: pale(grey, 120), hatched: true, areas: []area{{f.x.low, f.x.high, f.y.low, f.y.high}},
		})
	}
	if f.explainRuns("cell", "", s.full, fewer, missing); intervals {
		f.note += " Ranges are 95 % confidence intervals."
	}
	f.note += s.lackOfIntervals(h.kind)
	if s.Some(func(c *sweep.Cell) bool { return c.SetApart }) {
		const without = " Where only some runs were stuck, the value is that of the others."
		f.caption, f.note = f.caption+without, f.note+without
	}
	f.caption = wording.Sentences(f.caption, s.axisNote())
	s.finish(f, h.kind)
	return f
}

// fitRows makes the rows of a heat map high enough for the texts of its cells, and for at least three lines.
func (f *Figure) fitRows(rows int) {
	lines := 3
	for _, cell := range f.series {
		lines = max(lines, len(cell.texts))
	}
	f.leastHeight = max(leastPlotHeight, frameHeight+(vg.Length(lines)*smallSize+4)*vg.Length(rows))
	if rows*lines > 12 {
		f.height = f.leastHeight
	}
}

func (h heat) note(s *sweepGrid) string {
	if h.kind.Quantile > 0 {
		return s.percentilesNote(h.kind) + " "
	}
	return h.kind.note + wording.FindNote([]string{h.find}, s.OfTable())
}

// texts are the lines of a cell: its value, and what that rests on.
func (h heat) texts(c *sweep.Cell, e stats.Estimate, full int) []placedText {
	texts := []placedText{{text: h.text(e.Value) + c.ShortRunMark()}}
	if e.AtLeast {
		texts[0].text = ">" + texts[0].text
	}
	if h.kind.Name == sweep.Violated {
		found := c.FoundBy[h.find]
		return append(texts, placedText{
			text: fmt.Sprintf("%d of %d", found, e.Runs), narrow: fmt.Sprintf("%d/%d", found, e.Runs),
		})
	}
	flawed := h.kind.FlawsOf(c)
	for _, f := range flawed {
		texts = append(texts, placedText{text: f.Word})
	}
	if c.StuckGroup != nil {
		texts = append(texts, placedText{text: fmt.Sprintf("%d stuck", c.StuckGroup.Measured)})
		full -= c.StuckGroup.Measured
	} else if len(flawed) == 0 && h.kind.Quantile > 0 && e.Low < e.High { // the words of flaws leave it no room
		interval := wording.Span(h.text(e.Low), h.text(e.High))
		texts = append(texts, placedText{text: interval, narrow: strings.Replace(interval, " to ", "-", 1), optional: true})
	}
	if fewer := fewerRuns(e.Runs, full); fewer != "" {
		texts = append(texts, placedText{text: fewer})
	}
	return texts
}

func (b *colorBar) cell(at plotter.XY, value float64, texts []placedText) series {
	fill := b.shade(b.depth(min(max(value, b.low), b.high))) // a marked cell can lie beyond the scale
	var ink color.Color = black
	if brightness(fill) < 110 {
		ink = color.White
	}
	for i := range texts {
		texts[i].at, texts[i].color, texts[i].raise = at, ink, smallSize*(vg.Length(len(texts)-1)/2-vg.Length(i))
	}
	return series{
		fill: fill, line: draw.LineStyle{Color: color.White, Width: 1},
		areas: []area{{at.X - 0.5, at.X + 0.5, at.Y - 0.5, at.Y + 0.5}}, texts: texts,
	}
}
