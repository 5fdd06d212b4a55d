package chart

import (
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
)

const (
	tickGap       = 8 * vg.Length(1)  // between two labels in a row
	tickRowHeight = 12 * vg.Length(1) // of a further row of labels
)

// spaced arranges the labels of a horizontal axis so that none touches another. A label without room moves to a lower
// row, as far as the axis allows that, and is otherwise left out.
type spaced struct {
	axis  axis
	width vg.Length
}

// Ticks implements plot.Ticker.
func (s spaced) Ticks(low, high float64) []plot.Tick {
	ticks := slices.Clone(s.axis.ticks.Ticks(low, high)) // a figure is drawn at several widths
	type extent struct{ left, right vg.Length }
	var rows [][]extent
	for _, i := range s.order(len(ticks)) {
		if ticks[i].Label == "" {
			continue
		}
		at, half := s.width*vg.Length(s.axis.fraction(ticks[i].Value)), (style(labelSize).Width(ticks[i].Label)+tickGap)/2
		touches := func(e extent) bool { return e.left < at+half && at-half < e.right }
		row := slices.IndexFunc(rows, func(taken []extent) bool { return !slices.ContainsFunc(taken, touches) })
		if row < 0 && len(rows) < max(s.axis.labelRows, 1) {
			row, rows = len(rows), append(rows, nil)
		}
		if row < 0 {
			ticks[i].Label = ""
			continue
		}
		rows[row] = append(rows[row], extent{at - half, at + half})
		ticks[i].Label = strings.Repeat("\n", row) + ticks[i].Label
	}
	return ticks
}

// order lists the ticks in the order in which they get room. If some values of a sweep may lose their label, the last
// one comes early, so that the axis shows its range.
func (s spaced) order(ticks int) (order []int) {
	for i := range ticks {
		order = append(order, i)
	}
	if rows := s.axis.labelRows; rows > 0 && rows < ticks {
		return slices.Insert(order[:ticks-1], 1, ticks-1)
	}
	return order
}

// extraHeight is what the rows of labels after the first take up.
func (s spaced) extraHeight() vg.Length {
	if s.axis.labelRows <= 1 {
		return 0
	}
	rows := 0
	for _, tick := range s.Ticks(s.axis.low, s.axis.high) {
		rows = max(rows, strings.Count(tick.Label, "\n"))
	}
	return tickRowHeight * vg.Length(rows)
}

// thinned keeps every n-th label of a vertical scale, for the least n at which none touches another.
type thinned struct {
	axis   axis
	height vg.Length
}

// Ticks implements plot.Ticker.
func (t thinned) Ticks(low, high float64) []plot.Tick {
	all := t.axis.ticks.Ticks(low, high)
	for n := 1; ; n++ {
		ticks, labels, below, crowded := slices.Clone(all), 0, -labelSize*2, false
		for i, tick := range all {
			if tick.Label == "" {
				continue
			}
			if labels++; (labels-1)%n != 0 {
				ticks[i].Label = ""
				continue
			}
			at := t.height * vg.Length(t.axis.fraction(tick.Value))
			crowded, below = crowded || at-below < labelSize+1, at
		}
		if !crowded || n >= labels {
			return ticks
		}
	}
}
