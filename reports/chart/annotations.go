package chart

import (
	"cmp"
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// annotations are marks and labels that keep clear of each other. Their places are chosen when the figure is drawn,
// since the room depends on its width.
type annotations struct {
	marks  []looseMark
	labels []looseLabel
	around []series // what labels avoid
}

// looseMark moves sideways if it would cover another, and is then tied to its true place.
type looseMark struct {
	at     plotter.XY
	glyphs []draw.GlyphStyle // each lies on those before it
}

// looseLabel stands beside a point.
type looseLabel struct {
	at    plotter.XY
	text  string
	color color.Color
	rank  labelRank
	// clearance is the room that a mark around the point needs, beyond the usual.
	clearance vg.Length
}

// labelRank orders the labels' claims to room.
type labelRank int

const (
	requiredLabel labelRank = iota
	endLabel
	innerLabel // left out where there is no room next to its point; the others then move further away
)

const (
	markRadius = 4.5 * vg.Length(1)
	markRoom   = 2.6 * markRadius // between the centres of two marks
)

func square(at vg.Point, half vg.Length) vg.Rectangle {
	return vg.Rectangle{Min: at.Sub(vg.Point{X: half, Y: half}), Max: at.Add(vg.Point{X: half, Y: half})}
}

// overlaps counts the areas that intersect r.
func overlaps(r vg.Rectangle, areas []vg.Rectangle) (n int) {
	for _, a := range areas {
		if a.Min.X < r.Max.X && r.Min.X < a.Max.X && a.Min.Y < r.Max.Y && r.Min.Y < a.Max.Y {
			n++
		}
	}
	return n
}

// Plot implements plot.Plotter.
func (a *annotations) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	place := func(at plotter.XY) vg.Point { return vg.Point{X: x(at.X), Y: y(at.Y)} }
	var taken, strokes []vg.Rectangle
	for _, m := range a.marks {
		at := place(m.at)
		free := freeBeside(&c, at, taken)
		if free != at {
			tie := draw.LineStyle{Color: m.glyphs[0].Color, Width: 0.5}
			c.StrokeLine2(tie, at.X, at.Y, free.X-vg.Length(math.Copysign(float64(markRadius), float64(free.X-at.X))), at.Y)
		}
		for _, g := range m.glyphs {
			c.DrawGlyph(g, free)
		}
		taken = append(taken, square(free, markRoom/2-0.1))
	}
	if len(a.labels) == 0 {
		return
	}
	for _, s := range a.around {
		for _, at := range s.dots {
			box := square(place(at), 3)
			if isFlawMark(s) {
				box = square(place(at), flawRadius)
			}
			if s.dot.Shape == (arrow{}) {
				box.Max.Y += 2 * s.dot.Radius
			}
			taken = append(taken, box)
		}
		for _, line := range s.lines {
			for i := 1; i < len(line); i++ {
				strokes = append(strokes, along(place(line[i-1]), place(line[i]))...)
			}
		}
	}
	room := labelRoom{canvas: &c, marks: taken, strokes: strokes}
	byRank := func(a, b looseLabel) int { return cmp.Compare(a.rank, b.rank) }
	for _, label := range slices.SortedStableFunc(slices.Values(a.labels), byRank) {
		room.write(label, place(label.at))
	}
}

// freeBeside is the nearest place at the height of a point where a mark covers none.
func freeBeside(c *draw.Canvas, at vg.Point, taken []vg.Rectangle) vg.Point {
	for _, steps := range []vg.Length{0, 1, -1, 2, -2, 3, -3, 4, -4} {
		moved := vg.Point{X: at.X + steps*markRoom, Y: at.Y}
		inside := c.ContainsX(moved.X-markRadius) && c.ContainsX(moved.X+markRadius)
		if (steps == 0 || inside) && overlaps(square(moved, markRoom/2-0.1), taken) == 0 {
			return moved
		}
	}
	return at
}

// along samples a line.
func along(from, to vg.Point) (samples []vg.Rectangle) {
	way := to.Sub(from)
	n := int(min(math.Hypot(float64(way.X), float64(way.Y))/2, 400)) + 1
	for i := range n {
		samples = append(samples, square(from.Add(way.Scale(vg.Length(i)/vg.Length(n))), 0.5))
	}
	return samples
}
