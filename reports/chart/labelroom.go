package chart

import (
	"math"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// labelRoom places the labels of a plot's points, and keeps what they have to avoid.
type labelRoom struct {
	canvas                 *draw.Canvas
	marks, strokes, labels []vg.Rectangle
}

// The costs of a label's place.
const (
	costOfDistance = 2  // for each point of a leader line
	costOfStroke   = 40 // for every two points of a line that it covers
	costOfMark     = 1 << 8
	costOfLabel    = 1 << 14
	costOfOutside  = 1 << 20
)

// write draws a label at the cheapest place. If that is not next to its point, a thin line leads there.
func (r *labelRoom) write(label looseLabel, at vg.Point) {
	look := style(smallSize)
	look.Color = label.color
	text, gap := fit(label.text, look, r.canvas.Size().X-4), 3.5+label.clearance
	half := vg.Point{X: look.Width(text)/2 + 1, Y: smallSize / 2}
	box, cost := r.bestBeside(at, gap, half)
	if label.rank == innerLabel && cost > 0 {
		return
	}
	if further, found := r.cheaperElsewhere(at, gap, half, cost); found {
		box = further
		end := nearestIn(box, at)
		r.canvas.StrokeLine2(draw.LineStyle{Color: label.color, Width: 0.35}, at.X, at.Y, end.X, end.Y)
		r.strokes = append(r.strokes, along(at, end)...)
	}
	r.canvas.FillText(look, vg.Point{X: box.Min.X + 1, Y: box.Min.Y - 0.5}, text)
	r.labels = append(r.labels, box)
}

// cost is 0 for a box that covers nothing.
func (r *labelRoom) cost(box vg.Rectangle) int {
	cost := costOfLabel*overlaps(box, r.labels) + costOfMark*overlaps(box, r.marks) +
		costOfStroke*overlaps(box, r.strokes)
	if !r.canvas.Contains(box.Min) || !r.canvas.Contains(box.Max) {
		cost += costOfOutside
	}
	return cost
}

// bestBeside finds the cheapest of eight boxes around a point.
func (r *labelRoom) bestBeside(at vg.Point, gap vg.Length, half vg.Point) (best vg.Rectangle, least int) {
	least = math.MaxInt
	for _, side := range [][2]vg.Length{{1, 0}, {0, 1}, {0, -1}, {-1, 0}, {1, 1}, {1, -1}, {-1, 1}, {-1, -1}} {
		middle := at.Add(vg.Point{X: side[0] * (half.X + gap), Y: side[1] * (half.Y + gap)})
		box := vg.Rectangle{Min: middle.Sub(half), Max: middle.Add(half)}
		if cost := r.cost(box); cost < least {
			best, least = box, cost
		}
	}
	return best, least
}

// cheaperElsewhere searches the whole plot for a box that costs less than least, with its leader line.
func (r *labelRoom) cheaperElsewhere(
	at vg.Point, gap vg.Length, half vg.Point, least int,
) (best vg.Rectangle, found bool) {
	const step = 5
	for y := r.canvas.Min.Y + half.Y + 1; y+half.Y < r.canvas.Max.Y; y += step {
		for x := r.canvas.Min.X + half.X + 1; x+half.X < r.canvas.Max.X; x += step {
			middle := vg.Point{X: x, Y: y}
			box := vg.Rectangle{Min: middle.Sub(half), Max: middle.Add(half)}
			way := nearestIn(box, at).Sub(at)
			distance := math.Hypot(float64(way.X), float64(way.Y))
			cost := int(costOfDistance * distance)
			if distance < float64(gap) || cost >= least {
				continue
			}
			cost += r.cost(box)
			if cost < least {
				best, least, found = box, cost, true
			}
		}
	}
	return best, found
}

func nearestIn(box vg.Rectangle, to vg.Point) vg.Point {
	return vg.Point{X: min(max(to.X, box.Min.X), box.Max.X), Y: min(max(to.Y, box.Min.Y), box.Max.Y)}
}
