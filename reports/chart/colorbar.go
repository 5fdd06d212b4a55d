package chart

import (
	"image/color"
	"math"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// colorBar is the scale of a heat map.
type colorBar struct {
	name        string
	shade       func(depth float64) color.NRGBA
	low, high   float64
	logarithmic bool
	text        func(float64) string
}

// depth is a value's place on the scale, from 0 to 1.
func (b *colorBar) depth(value float64) float64 {
	if b.logarithmic {
		return math.Log(value/b.low) / math.Log(b.high/b.low)
	}
	return (value - b.low) / (b.high - b.low)
}

func (b *colorBar) value(depth float64) float64 {
	if b.logarithmic {
		return b.low * math.Pow(b.high/b.low, depth)
	}
	return b.low + depth*(b.high-b.low)
}

// noViolation is the fill of a cell whose runs all passed.
var noViolation = pale(grey, 20)

// violationShade is the fill for a share of runs with a violation. Even the smallest differs visibly from none.
func violationShade(share float64) color.NRGBA {
	if share == 0 {
		return noViolation
	}
	return pale(vermillion, 50+int(205*share))
}

func measureShade(depth float64) color.NRGBA { return pale(darkBlue, 10+int(245*depth)) }

func (b *colorBar) caption(width vg.Length) []string {
	if b.logarithmic {
		return wrapName(b.name+" (log scale)", width)
	}
	return wrapName(b.name, width)
}

// rows counts the lines of text that the bar takes up.
func (b *colorBar) rows(width vg.Length) int {
	if b == nil {
		return 0
	}
	return len(b.caption(width)) + 2
}

// draw draws the name, the bar and its values below a height.
func (b *colorBar) draw(c *draw.Canvas, y vg.Length) {
	look := style(smallSize)
	for _, line := range b.caption(c.Size().X) {
		y -= textRow
		c.FillText(look, vg.Point{X: c.Min.X, Y: y + 1}, line)
	}
	const steps = 48
	width, bottom := min(c.Size().X, 320), y-textRow+3
	for i := range steps { // each reaches to the end, so that no seams show
		left := c.Min.X + width*vg.Length(i)/steps
		c.SetColor(b.shade(float64(i) / (steps - 1)))
		c.Fill(vg.Rectangle{Min: vg.Point{X: left, Y: bottom}, Max: vg.Point{X: c.Min.X + width, Y: y - 2}}.Path())
	}
	for i, align := range []draw.XAlignment{draw.XLeft, draw.XCenter, draw.XRight} {
		x := c.Min.X + width*vg.Length(i)/2
		look.XAlign = align
		c.StrokeLine2(draw.LineStyle{Color: grey, Width: 0.5}, x, bottom, x, bottom-3)
		c.FillText(look, vg.Point{X: x, Y: bottom - 14}, b.text(b.value(float64(i)/2)))
	}
}
