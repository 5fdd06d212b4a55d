package chart

import (
	"cmp"
	"image/color"
	"math"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// The colours of all plots: those of Okabe and Ito, which people who see fewer colours can tell apart.
var (
	black      = color.NRGBA{A: 255}
	grey       = color.NRGBA{R: 110, G: 110, B: 110, A: 255}
	paleGrey   = color.NRGBA{R: 225, G: 225, B: 225, A: 255}
	blue       = color.NRGBA{R: 0, G: 114, B: 178, A: 255}
	darkBlue   = color.NRGBA{R: 0, G: 68, B: 124, A: 255}
	skyBlue    = color.NRGBA{R: 86, G: 180, B: 233, A: 255}
	green      = color.NRGBA{R: 0, G: 158, B: 115, A: 255}
	orange     = color.NRGBA{R: 230, G: 159, B: 0, A: 255}
	vermillion = color.NRGBA{R: 213, G: 94, B: 0, A: 255}
	darkRed    = color.NRGBA{R: 160, G: 30, B: 0, A: 255}
	purple     = color.NRGBA{R: 204, G: 121, B: 167, A: 255}
)

// clients are the colours of c1, c2 and so on, in plots as on the page of a run. After the last they begin anew.
var clients = []color.NRGBA{
	{23, 105, 181, 255},
	{10, 138, 104, 255},
	{154, 79, 158, 255},
	{168, 107, 0, 255},
	{63, 81, 163, 255},
	{85, 115, 15, 255},
	{0, 121, 140, 255},
	{122, 92, 70, 255},
}

// clientColor is the colour of a client by the number in its name, or of another machine by its place in the plot.
func clientColor(machine string, place int) int {
	n, err := strconv.Atoi(strings.TrimPrefix(machine, "c"))
	if err != nil || n < 1 {
		n = place + 1
	}
	return (n - 1) % len(clients)
}

// pale is a colour as it looks on white when only a share of 255 of it is left. PDF files would have translucent ones
// wrong.
func pale(c color.NRGBA, share int) color.NRGBA {
	mixed := func(x uint8) uint8 { return uint8((int(x)*share + 255*(255-share)) / 255) }
	return color.NRGBA{R: mixed(c.R), G: mixed(c.G), B: mixed(c.B), A: 255}
}

// curve tells curves apart by their dashes. That of a lock or a client also gets its colour.
func curve(i int) draw.LineStyle {
	dashes := [][]vg.Length{nil, {6, 2}, {2, 2}, {8, 2, 2, 2}, {3.5, 3.5}}
	return draw.LineStyle{Color: darkBlue, Width: 1.5, Dashes: dashes[i%len(dashes)]}
}

func circle(c color.Color, radius vg.Length) draw.GlyphStyle {
	return glyph(c, radius, draw.CircleGlyph{})
}

func glyph(c color.Color, radius vg.Length, shape draw.GlyphDrawer) draw.GlyphStyle {
	return draw.GlyphStyle{Color: c, Radius: radius, Shape: shape}
}

// series is marks that look alike and mean the same. Their places are in the units of the axes.
type series struct {
	name string // in the legend; empty = it is not explained there

	fill    color.Color // of areas
	hatched bool        // areas stand out without their colour too
	line    draw.LineStyle
	dot     draw.GlyphStyle

	// parts stand side by side in the legend, for a mark that comes in several colours.
	parts []series

	caps       vg.Length   // half the width of the caps at the ends of error bars
	horizontal bool        // of error bars
	uncapped   plotter.XYs // the ends at which a bar was cut

	areas []area
	lines []plotter.XYs
	dots  plotter.XYs
	texts []placedText
}

// placedText is written in the middle of a cell that is one unit wide.
type placedText struct {
	at       plotter.XY
	text     string
	narrow   string // replaces a text that is wider than the cell
	optional bool   // it is left out if it is still too wide
	color    color.Color
	raise    vg.Length
}

// area is a rectangle between two corners.
type area struct{ left, right, bottom, top float64 }

// Plot implements plot.Plotter.
func (s *series) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	for _, a := range s.areas {
		r := vg.Rectangle{Min: vg.Point{X: x(a.left), Y: y(a.bottom)}, Max: vg.Point{X: x(a.right), Y: y(a.top)}}
		const least = 0.75 // what was short shall still be seen
		r.Max.X, r.Max.Y = max(r.Max.X, r.Min.X+least), max(r.Max.Y, r.Min.Y+least)
		s.paint(&c, r)
	}
	for _, line := range s.lines {
		var points []vg.Point
		for _, at := range line {
			next := vg.Point{X: x(at.X), Y: y(at.Y)}
			const finest = 0.1 // of what can be told apart
			if n := len(points); n > 1 && math.Hypot(float64(next.X-points[n-1].X), float64(next.Y-points[n-1].Y)) < finest {
				continue
			}
			points = append(points, next)
		}
		strokeLine(&c, s.line, points)
		for _, end := range line {
			if s.caps > 0 && !slices.Contains(s.uncapped, end) {
				s.drawCap(&c, vg.Point{X: x(end.X), Y: y(end.Y)})
			}
		}
	}
	for _, at := range s.dots {
		c.DrawGlyph(s.dot, vg.Point{X: x(at.X), Y: y(at.Y)})
	}
	for _, t := range s.texts {
		look, at := style(smallSize), vg.Point{X: x(t.at.X), Y: y(t.at.Y) + t.raise}
		look.Color, look.XAlign, look.YAlign = t.color, draw.XCenter, draw.YCenter
		room := x(t.at.X+0.5) - x(t.at.X-0.5) - 2
		if look.Width(t.text) > room {
			t.text = cmp.Or(t.narrow, t.text)
		}
		if !t.optional || look.Width(t.text) <= room {
			c.FillText(look, at, fit(t.text, look, max(room, 80)))
		}
	}
}

func (s *series) drawCap(c *draw.Canvas, at vg.Point) {
	half := vg.Point{X: s.caps}
	if s.horizontal {
		half = vg.Point{Y: s.caps}
	}
	c.StrokeLines(s.line, []vg.Point{at.Sub(half), at.Add(half)})
}

// swatch is the mark in the legend.
func (s *series) swatch(c *draw.Canvas, r vg.Rectangle) {
	middle := vg.Point{X: (r.Min.X + r.Max.X) / 2, Y: (r.Min.Y + r.Max.Y) / 2}
	for i := range s.parts {
		part, width := r, r.Size().X/vg.Length(len(s.parts))
		part.Min.X = r.Min.X + width*vg.Length(i)
		part.Max.X = part.Min.X + width
		s.parts[i].paint(c, part)
	}
	if s.fill != nil {
		s.paint(c, r)
	} else if s.line.Width > 0 {
		c.StrokeLine2(s.line, r.Min.X, middle.Y, r.Max.X, middle.Y)
	}
	if s.dot.Shape != nil {
		c.DrawGlyph(s.dot, middle)
	}
}

func (s *series) paint(c *draw.Canvas, r vg.Rectangle) {
	c.SetColor(s.fill)
	c.Fill(r.Path())
	if s.hatched {
		hatch(c, r)
	}
	if s.line.Width > 0 {
		c.SetLineStyle(s.line)
		c.Stroke(r.Path())
	}
}

// hatch covers an area with slanted white lines.
func hatch(c *draw.Canvas, r vg.Rectangle) {
	const gap = 5 * vg.Length(1)
	height := r.Max.Y - r.Min.Y
	// Lines stand at multiples of the gap wherever the area begins, so that neighbouring areas look like one.
	for x := gap * vg.Length(int((r.Min.X-height)/gap)); x < r.Max.X; x += gap {
		left, right := max(x, r.Min.X), min(x+height, r.Max.X)
		if left < right {
			c.StrokeLine2(draw.LineStyle{Color: color.White, Width: 0.9}, left, r.Min.Y+left-x, right, r.Min.Y+right-x)
		}
	}
}

// cross is a glyph that is seen on bars of any colour.
type cross struct{}

// DrawGlyph implements draw.GlyphDrawer.
func (cross) DrawGlyph(c *draw.Canvas, s draw.GlyphStyle, p vg.Point) {
	for _, line := range []draw.LineStyle{{Color: color.White, Width: 4}, {Color: s.Color, Width: 2}} {
		c.StrokeLine2(line, p.X-s.Radius, p.Y-s.Radius, p.X+s.Radius, p.Y+s.Radius)
		c.StrokeLine2(line, p.X-s.Radius, p.Y+s.Radius, p.X+s.Radius, p.Y-s.Radius)
	}
}
