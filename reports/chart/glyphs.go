package chart

import (
	"math"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// polygon is a regular glyph; without corners, a circle.
type polygon struct {
	corners int
	turn    float64 // of the first corner from the top, in turns
	hollow  bool
}

// shapes tell curves apart in greyscale.
var shapes = []polygon{{}, {corners: 4, turn: 0.125}, {corners: 3}, {corners: 4}, {corners: 3, turn: 0.5}}

// DrawGlyph implements draw.GlyphDrawer.
func (g polygon) DrawGlyph(c *draw.Canvas, s draw.GlyphStyle, at vg.Point) {
	var path vg.Path
	if g.corners == 0 {
		path.Move(vg.Point{X: at.X + s.Radius, Y: at.Y})
		path.Arc(at, s.Radius, 0, 2*math.Pi)
	}
	for i := range g.corners {
		sin, cos := math.Sincos(2 * math.Pi * (g.turn + float64(i)/float64(g.corners)))
		corner := at.Add(vg.Point{X: vg.Length(sin), Y: vg.Length(cos)}.Scale(s.Radius * 1.3))
		if i == 0 {
			path.Move(corner)
		} else {
			path.Line(corner)
		}
	}
	path.Close()
	if c.SetLineStyle(draw.LineStyle{Color: s.Color, Width: 1}); g.hollow {
		c.Stroke(path)
	} else {
		c.Fill(path)
	}
}

// arrow points up from a point that is only a lower bound.
type arrow struct{}

// DrawGlyph implements draw.GlyphDrawer.
func (arrow) DrawGlyph(c *draw.Canvas, s draw.GlyphStyle, at vg.Point) {
	tip, r := vg.Point{X: at.X, Y: at.Y + 1.8*s.Radius}, s.Radius/2
	c.StrokeLines(draw.LineStyle{Color: s.Color, Width: 0.9}, []vg.Point{at, tip},
		[]vg.Point{{X: tip.X - r, Y: tip.Y - r}, tip, {X: tip.X + r, Y: tip.Y - r}})
}

// slash strikes a hollow mark through, and leaves its shape visible.
type slash struct{}

// DrawGlyph implements draw.GlyphDrawer.
func (slash) DrawGlyph(c *draw.Canvas, s draw.GlyphStyle, at vg.Point) {
	r := s.Radius
	c.StrokeLine2(draw.LineStyle{Color: s.Color, Width: 0.9}, at.X-r, at.Y-r, at.X+r, at.Y+r)
}
