package chart

import (
	"errors"
	"math"
	"strings"

	"gonum.org/v1/plot/plotter"
)

const (
	beyondNote = " A marked point beyond the axes stands at their edge, with its value in brackets."
	// edgeInset, a fraction of an axis, keeps the mark of such a point clear of the frame.
	edgeInset = 0.025
)

// bar is the part of a point's interval that an axis makes room for. On a logarithmic one a very wide interval is cut,
// or it would flatten all lines.
func (l *lines) bar(p point) (low, high float64) {
	low, high = p.Low, p.High
	if l.y.logarithmic {
		low, high = max(low, p.Value/10), min(high, p.Value*10)
	}
	return low, min(high, l.ceiling)
}

// fitVertical gives the vertical axis room for the points that set the scale, and for their bars.
func (l *lines) fitVertical(points []point) error {
	low, high := l.clipPredictions()
	least, most := math.Inf(1), math.Inf(-1) // of the points, without their bars
	for _, p := range points {
		if !l.setsScale(p.cell) {
			continue
		}
		low, high = min(low, p.Value), max(high, p.Value)
		least, most = min(least, p.Value), max(most, p.Value)
		if !p.cell.Real && !p.cell.SetApart {
			from, to := l.bar(p)
			low, high = min(low, from), max(high, to)
		}
	}
	switch {
	case least > most || l.y.logarithmic && low <= 0:
		return errors.New("no run has this measurement")
	case l.y.logarithmic:
		room := max(1.25, math.Pow(high/low, 0.07), math.Sqrt(2.5*low/high)) // the last leaves room for a labelled tick
		l.y.low, l.y.high = low/room, high*room
	case l.y.high == 0, l.y.shrinks:
		l.y.high = max(high, 1e-3) * 1.08
		l.y.low *= l.y.high // the room below zero is a share of the axis
	default:
		l.y.high *= 1.04
	}
	l.y = l.y.labelled(least, most)
	return nil
}

// place returns where a point is drawn. One beyond the axes stands at their edge, and gets a label with its value.
func (l *lines) place(p point) (at plotter.XY, label string) {
	at = plotter.XY{X: l.x.confined(p.x), Y: l.y.confined(p.Value)}
	var values []string
	if at.X != p.x { // only an axis of throughput leaves points out
		values = append(values, threeDigits(p.x)+"/s")
	}
	if at.Y != p.Value {
		values = append(values, l.kind.valueText(p.Value))
	}
	if len(values) == 0 {
		return at, ""
	}
	return at, "[" + strings.Join(values, ", ") + "]"
}

// confined moves a value that lies beyond the axis to just inside its end.
func (a axis) confined(value float64) float64 {
	switch {
	case value < a.low:
		return a.moved(a.low, edgeInset)
	case value > a.high:
		return a.moved(a.high, -edgeInset)
	}
	return value
}
