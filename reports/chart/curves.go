package chart

import (
	"errors"
	"slices"

	"gonum.org/v1/plot/plotter"

	"github.com/picklock-dev/picklock/reports/wording"
)

// Curves is a chart of step curves over a logarithmic count, such as seeds.
type Curves struct {
	Title, Caption string
	XLabel, YLabel string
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
	if n := len(c.points[i]); n > 0 {
		c.points[i] = append(c.points[i], plotter.XY{X: x, Y: c.points[i][n-1].Y})
	}
	c.points[i] = append(c.points[i], plotter.XY{X: x, Y: y})
}

// Figure draws the curves.
func (c *Curves) Figure() (*Figure, error) {
	left, right, _, top := plotter.XYRange(slices.Concat(c.points...))
	if len(c.points) == 0 || left <= 0 {
		return nil, errors.New("a logarithmic axis needs values above zero")
	}
	x := axis{
		label: c.XLabel + " (log scale)", low: left / 1.25, high: right * 1.25, ticks: logarithmicTicks(wording.Count),
		logarithmic: true,
	}
	f := &Figure{title: c.Title, caption: c.Caption, rows: c.Table, x: x, y: countAxis(c.YLabel, max(top, 1))}
	colors := colorsOf(c.names)
	for i, points := range c.points {
		s := series{name: c.names[i], line: curve(i), lines: []plotter.XYs{points}}
		s.line.Color = colors[s.name]
		f.series = append(f.series, s)
	}
	return f, nil
}
