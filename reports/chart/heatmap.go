package chart

import (
	"fmt"
	"image/color"
	"math"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/checker"
)

// NamedFigure is a figure with the name of its files.
type NamedFigure struct {
	Name string
	*Figure
}

// mappedKinds are those that are also drawn as heat maps.
var mappedKinds = []string{violatedKind, throughputKind, "wait-p99", "requests"}

// heat is one measurement over two quantities.
type heat struct {
	kind        *sweepKind
	name, title string
	point       func(*sweepCell) (estimate, bool)
	text        func(float64) string
}

// HeatMaps draws, for a sweep of exactly two quantities, each lock's main measurements over both. They are named
// KIND-map, then what is counted and the lock, where there are several.
func (t *SweepTotals) HeatMaps() (all []NamedFigure) {
	t = t.only(func(c *sweepCell) bool { return !c.Real })
	whole, err := newSweep(t)
	if err != nil || strings.Count(whole.first.Besides, "=") != 1 {
		return nil
	}
	for _, h := range whole.heats() {
		least, most := math.Inf(1), 0.0 // all locks share one scale
		for _, c := range whole.cells {
			if e, known := h.point(c); known {
				least, most = min(least, e.value), max(most, e.value)
			}
		}
		for _, lock := range t.locks() {
			s, err := newSweep(t.only(func(c *sweepCell) bool { return c.Lock == lock }))
			if err != nil || most == 0 || least <= 0 && h.kind.y.logarithmic {
				continue
			}
			name := h.name
			if !t.oneLock() {
				name += " " + lock
			}
			all = append(all, NamedFigure{name, h.draw(s, least, most)})
		}
	}
	return all
}

func (s *sweep) heats() (all []heat) {
	for _, name := range mappedKinds {
		k := &sweepKinds[slices.Index(SweepKinds(), name)]
		h := heat{kind: k, name: name + "-map", title: s.label(name, k.y.label), point: k.point, text: threeDigits}
		if k.quantile > 0 {
			h.text = func(seconds float64) string { return durationLabel(rounded(seconds, 2)) }
		}
		if name != violatedKind {
			all = append(all, h)
			continue
		}
		for _, find := range s.first.finds() {
			share := h
			if find != s.first.Find {
				share.name += " " + find
			}
			share.title, share.point = s.label(name, s.label(find, "runs "+countedRuns(find))), shareShowing(find)
			share.text = func(v float64) string { return fmt.Sprintf("%.0f %%", math.Ceil(100*v-1e-9)) }
			all = append(all, share)
		}
	}
	return all
}

func rounded(v float64, digits int) float64 {
	v, _ = strconv.ParseFloat(strconv.FormatFloat(v, 'g', digits, 64), 64)
	return v
}

func threeDigits(v float64) string { return strconv.FormatFloat(rounded(v, 3), 'f', -1, 64) }

// draw prints the value in each cell, so the shades need no colour bar.
func (h heat) draw(s *sweep, least, most float64) *Figure {
	second, _, _ := strings.Cut(s.first.Besides, "=")
	besides := s.distinct(func(c *sweepCell) string { return c.Besides })
	var rows []sweepValue
	for _, text := range besides {
		rows = append(rows, sweepValue{text: strings.TrimPrefix(text, second+"=")})
	}
	lock := s.label(s.first.Lock, s.first.Lock)
	f := &Figure{
		title:   lock + ": " + h.title,
		caption: "Scenario " + s.first.Scenario + ". Darker is greater, on one scale for all locks.",
		x:       ordinalAxis(s.quantityLabel(s.first.Quantity), s.values), y: ordinalAxis(s.quantityLabel(second), rows),
		rows: [][]string{{"implementation", s.first.Quantity, second, h.kind.column, "ci_low", "ci_high"}},
	}
	for _, c := range s.cells {
		e, known := h.point(c)
		if !known {
			continue
		}
		x := float64(slices.Index(s.values, sweepValue{c.Value, c.Number}))
		row := slices.Index(besides, c.Besides)
		y, depth := float64(row), e.value/most
		if h.kind.y.logarithmic {
			depth = math.Log(e.value/least) / max(math.Log(most/least), math.Ln2)
		}
		text := placedText{at: plotter.XY{X: x, Y: y}, text: h.text(e.value), color: black}
		if e.atLeast {
			text.text = ">" + text.text
		}
		if depth > 0.7 {
			text.color = color.White
		}
		f.series = append(f.series, series{
			fill: pale(darkBlue, 10+int(245*depth)), line: draw.LineStyle{Color: color.White, Width: 1},
			areas: []area{{x - 0.5, x + 0.5, y - 0.5, y + 0.5}}, texts: []placedText{text},
		})
		f.rows = append(f.rows, append([]string{lock, c.Value, rows[row].text}, decimalsOf(e.value, e.low, e.high)...))
	}
	f.series = append(f.series, series{name: lock + ": " + h.title, fill: pale(darkBlue, 160)})
	if h.kind.name == violatedKind {
		f.caption += " Shares are rounded up."
		delete(s.tally.results, checker.Violated)
	}
	s.finish(f, h.kind)
	return f
}
