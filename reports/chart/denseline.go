package chart

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// strokeLine draws a line at the resolution of its figure.
//
// A dense line is stroked in pieces, since the time to rasterize one path grows with the square of its zigzags.
func strokeLine(c *draw.Canvas, look draw.LineStyle, points []vg.Point) {
	const dense, piece = 512, 32
	if len(points) > dense {
		points = withoutHiddenPoints(points)
	}
	if len(points) <= dense {
		c.StrokeLines(look, points)
		return
	}
	for from := 0; from < len(points)-1; from += piece {
		c.StrokeLines(look, points[from:min(from+piece+2, len(points))]) // pieces share a segment, for the joins
	}
}

// withoutHiddenPoints keeps the first, lowest, highest and last point of each column that is narrower than a line.
func withoutHiddenPoints(points []vg.Point) (kept []vg.Point) {
	const width = 0.5
	column := func(p vg.Point) float64 { return math.Floor(float64(p.X) / width) }
	byHeight := func(a, b vg.Point) int { return cmp.Compare(a.Y, b.Y) }
	for len(points) > 0 {
		n := 1
		for n < len(points) && column(points[n]) == column(points[0]) {
			n++
		}
		lowest := slices.Index(points, slices.MinFunc(points[:n], byHeight))
		highest := slices.Index(points, slices.MaxFunc(points[:n], byHeight))
		for _, i := range slices.Compact([]int{0, min(lowest, highest), max(lowest, highest), n - 1}) {
			kept = append(kept, points[max(i, 0)])
		}
		points = points[n:]
	}
	return kept
}
