package chart

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/formula"
	"github.com/picklock-dev/picklock/reports/wording"
)

// phaseCurve is a predicted threshold: one quantity as a function of the other, in the numbers of their axes.
type phaseCurve struct {
	name string
	note string // of the caption
	of   func(float64) float64
	ofX  bool // it gives the second quantity
}

// Predict draws a threshold, given as a formula of one quantity whose value is the other. The formula calls them by
// the two names, or x and y. A constant is a value of the first. The label may be empty.
func (p *Phase) Predict(text, label, xName, yName string) error {
	given, result, ofX := p.y(), p.x(), false
	names := []string{"y", yName}
	parsed, err := formula.Parse(text, names)
	if err != nil {
		var otherErr error
		names = []string{"x", xName}
		parsed, otherErr = formula.Parse(text, names)
		if otherErr != nil {
			return fmt.Errorf("want %s as a function of %s, or the reverse: %w", xName, yName, err)
		}
		given, result, ofX = result, given, true
	}
	p.curves = append(p.curves, phaseCurve{
		name: cmp.Or(label, "predicted: "+result.words()+" = "+strings.TrimSpace(text)), ofX: ofX,
		note: curveNote(label, result.words()+" = "+
			formula.Explained(strings.TrimSpace(text), names, []string{given.words(), given.words()})),
		of: func(number float64) float64 {
			value := number / given.perFormulaUnit()
			return parsed([]float64{value, value}) * result.perFormulaUnit()
		},
	})
	return nil
}

// perFormulaUnit is the number on the axis that a formula counts as 1.
func (a variedAxis) perFormulaUnit() float64 {
	if a.unit == quantity.Percent {
		return 100
	}
	return 1
}

// predictedCurves are those of Predicted and of Predict.
func (p *Phase) predictedCurves() []phaseCurve {
	if p.Predicted == nil {
		return p.curves
	}
	slope, offset := p.x().number(p.Predicted.Factor)/p.y().number(1), p.x().number(p.Predicted.Offset)
	return append([]phaseCurve{{
		name: "predicted: " + strings.Replace(p.Predicted.Formula, p.X.Name, p.x().words(), 1),
		of:   func(y float64) float64 { return float64(slope*y) + offset },
	}}, p.curves...)
}

// drawPredictions adds the predicted thresholds to a phase diagram.
func (p *Phase) drawPredictions(f *Figure) {
	for i, c := range p.predictedCurves() {
		parts := c.within(f.x, f.y)
		if parts == nil {
			f.warning = "A formula lies beyond the axes, and is not drawn."
			continue
		}
		f.caption = wording.Sentences(f.caption, c.note)
		f.series = append(f.series, series{
			name: c.name, line: draw.LineStyle{Color: black, Width: 1.6, Dashes: curve(i + 1).Dashes}, lines: parts,
		})
	}
}

// within samples the curve, and breaks it where it leaves the axes or has no value.
func (c phaseCurve) within(x, y axis) (parts []plotter.XYs) {
	const intervals = 400
	given, result := y, x
	if c.ofX {
		given, result = x, y
	}
	inside := func(at float64) bool { return c.of(at) >= result.low && c.of(at) <= result.high }
	add := func(at float64) {
		point := plotter.XY{X: c.of(at), Y: at}
		if c.ofX {
			point.X, point.Y = point.Y, point.X
		}
		parts[len(parts)-1] = append(parts[len(parts)-1], point)
	}
	before := math.NaN()
	for i := range intervals + 1 {
		at := given.moved(given.low, float64(i)/intervals)
		switch wasInside := i > 0 && inside(before); {
		case inside(at) && wasInside:
			add(at)
		case inside(at):
			parts = append(parts, nil)
			if i > 0 {
				add(lastWhere(inside, at, before))
			}
			add(at)
		case wasInside:
			add(lastWhere(inside, before, at))
		}
		before = at
	}
	return parts
}

// lastWhere bisects between a place at which a condition holds and one at which it does not.
func lastWhere(holds func(float64) bool, good, bad float64) float64 {
	const halvings = 30
	for range halvings {
		middle := (good + bad) / 2
		if holds(middle) {
			good = middle
		} else {
			bad = middle
		}
	}
	return good
}
