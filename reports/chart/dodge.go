package chart

import (
	"math"
	"slices"

	"gonum.org/v1/plot/plotter"
)

// The distance between neighbouring lines, and the room for all of them, as fractions of the horizontal axis.
const (
	dodgeStep  = 0.014
	dodgeWidth = 0.07
)

const dodgeNote = " Points are offset sideways to separate the bars."

// dodge sets the points of each value side by side if any error bars would overprint, and reports whether it has.
// It leaves a numeric axis alone, on which that would move a skew of 0 to a negative one.
func (l *lines) dodge() bool {
	if !l.x.ordinal || !l.barsOverprint() {
		return false
	}
	n := float64(len(l.curves))
	for i, c := range l.curves {
		move := func(at *plotter.XY) {
			at.X = l.x.moved(at.X, (float64(i)-(n-1)/2)*min(dodgeStep, l.roomAt(at.X)/n))
		}
		dots := slices.Concat(c.line.dots, c.apart.dots)
		for k := range l.loose.labels {
			if label := &l.loose.labels[k]; label.color == c.line.line.Color && slices.Contains(dots, label.at) {
				move(&label.at)
			}
		}
		all := append([]plotter.XYs{c.line.dots, c.apart.dots, c.bounds.dots, c.bars.uncapped}, c.bars.lines...)
		for _, mark := range c.marks {
			all = append(all, mark.dots)
		}
		for _, points := range all {
			for k := range points {
				move(&points[k])
			}
		}
	}
	return true
}

// roomAt keeps the points of a value much nearer to it than to any other.
func (l *lines) roomAt(place float64) float64 {
	room := dodgeWidth
	for _, other := range l.places {
		if other != place {
			room = min(room, math.Abs(l.x.fraction(other)-l.x.fraction(place))/2)
		}
	}
	return room
}

func (l *lines) barsOverprint() bool {
	const hidden = 0.03 // this much of the vertical axis lies behind a point
	var earlier []plotter.XYs
	for _, c := range l.curves {
		for _, a := range c.bars.lines {
			touches := func(b plotter.XYs) bool {
				return a[0].X == b[0].X && l.y.fraction(min(a[1].Y, b[1].Y))-l.y.fraction(max(a[0].Y, b[0].Y)) > hidden
			}
			if slices.ContainsFunc(earlier, touches) {
				return true
			}
		}
		earlier = append(earlier, c.bars.lines...)
	}
	return false
}
