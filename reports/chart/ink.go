package chart

import (
	"math"
	"math/cmplx"

	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/recorder"
)

// Crowded reports whether one text of the figure lies on another, as in a heat map with too many columns for its width.
func (f *Figure) Crowded() bool {
	ink := &inkCanvas{turn: 1}
	f.draw(ink)
	for i, text := range ink.texts {
		if overlaps(text, ink.texts[:i]) > 0 {
			return true
		}
	}
	return false
}

// inkCanvas records the boxes of what is drawn, in points on paper. A point z is drawn at z*turn + shift.
type inkCanvas struct {
	recorder.Canvas

	turn, shift complex128
	saved       [][2]complex128
	shapes      []vg.Rectangle // the first is the background
	texts       []vg.Rectangle
	words       []string
}

func complexOf(p vg.Point) complex128 { return complex(float64(p.X), float64(p.Y)) }

// Push implements vg.Canvas.
func (c *inkCanvas) Push() { c.saved = append(c.saved, [2]complex128{c.turn, c.shift}) }

// Rotate implements vg.Canvas.
func (c *inkCanvas) Rotate(angle float64) { c.turn *= cmplx.Rect(1, angle) }

// Scale implements vg.Canvas.
func (c *inkCanvas) Scale(x, _ float64) { c.turn *= complex(x, 0) }

// Translate implements vg.Canvas.
func (c *inkCanvas) Translate(p vg.Point) { c.shift += complexOf(p) * c.turn }

// Stroke implements vg.Canvas.
func (c *inkCanvas) Stroke(path vg.Path) { c.Fill(path) }

// Pop implements vg.Canvas.
func (c *inkCanvas) Pop() {
	last := len(c.saved) - 1
	c.turn, c.shift, c.saved = c.saved[last][0], c.saved[last][1], c.saved[:last]
}

func (c *inkCanvas) box(points ...vg.Point) vg.Rectangle {
	far := vg.Length(math.Inf(1))
	box := vg.Rectangle{Min: vg.Point{X: far, Y: far}, Max: vg.Point{X: -far, Y: -far}}
	for _, p := range points {
		z := complexOf(p)*c.turn + c.shift
		x, y := vg.Length(real(z)), vg.Length(imag(z))
		box.Min = vg.Point{X: min(box.Min.X, x), Y: min(box.Min.Y, y)}
		box.Max = vg.Point{X: max(box.Max.X, x), Y: max(box.Max.Y, y)}
	}
	return box
}

// Fill implements vg.Canvas.
func (c *inkCanvas) Fill(path vg.Path) {
	var points []vg.Point
	for _, part := range path {
		if around := square(part.Pos, part.Radius); part.Type != vg.CloseComp {
			points = append(points, around.Min, around.Max)
		}
	}
	c.shapes = append(c.shapes, c.box(points...))
}

// FillString implements vg.Canvas. A line reaches from its descenders to the top of its capitals.
func (c *inkCanvas) FillString(face font.Face, at vg.Point, text string) {
	if text == "" {
		return
	}
	size := face.Font.Size
	low, high := at.Sub(vg.Point{Y: 0.21 * size}), at.Add(vg.Point{X: face.Width(text), Y: 0.73 * size})
	c.texts = append(c.texts, c.box(low, high))
	c.words = append(c.words, text)
}
