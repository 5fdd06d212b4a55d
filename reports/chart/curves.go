package chart

import (
	"errors"
	"slices"

	"gonum.org/v1/plot/plotter"

	"github.com/picklock-dev/picklock/reports/wording"
)

// Curves is a line chart over a logarithmic count, such as clients or seeds.
type Curves struct {
	Title, Caption string
	XLabel, YLabel string
	LogY           bool
	Steps          bool       // Y is constant between points, which are not marked
	Table          [][]string // the data for the CSV file, header first

	names  []string
	points []plotter.XYs
}

// Add appends a point to the named curve.
func (c *Curves) Add(name string, x, y float64) {
	i := slices.Index(c.names, name)
	if i < 0 {
		i, c.names, c.points = len(c.names), append(c.names, name), append(c.points, nil)
	}
	if n := len(c.points[i]); c.Steps && n > 0 {
		c.points[i] = append(c.points[i], plotter.XY{X: x, Y: c.points[i][n-1].Y})
	}
	c.points[i] = append(c.points[i], plotter.XY{X: x, Y: y})
}

// Figure draws the curves.
func (c *Curves) Figure() (*Figure, error) {
	left, right, bottom, top := plotter.XYRange(slices.Concat(c.points...))
	if len(c.points) == 0 || left <= 0 || c.LogY && bottom <= 0 {
		return nil, errors.New("a logarithmic axis needs values above zero")
	}
	logarithmic := func(label string, low, high float64) axis {
		return axis{
			label: label + " (log scale)", low: low / 1.25, high: high * 1.25, ticks: logarithmicTicks(wording.Count),
			logarithmic: true,
		}
	}
	f := &Figure{
		title: c.Title, caption: c.Caption, rows: c.Table, x: logarithmic(c.XLabel, left, right),
		y: countAxis(c.YLabel, max(top, 1)),
	}
	if c.LogY {
		f.y = logarithmic(c.YLabel, bottom, top)
	}
	colors := colorsOf(c.names)
	for i, points := range c.points {
		s := series{name: c.names[i], line: curve(i), lines: []plotter.XYs{points}}
		if s.line.Color = colors[s.name]; !c.Steps {
			s.dot, s.dots = circle(s.line.Color, 2.5), points
		}
		f.series = append(f.series, s)
	}
	return f, nil
}
