package sweep

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/reports/formula"
)

// Axis is a formula of the first quantity, which the horizontal axis shows in its place.
type Axis struct {
	Label, Text string
	formula     formula.Formula
}

// axisResolution is the least difference between two values on an Axis. Its inverse bounds them.
const axisResolution = 1e-9

// At is the axis's value for one of the quantity.
func (a *Axis) At(x float64) float64 { return a.formula([]float64{x, x}) }

// Place is At as a whole number, as Cell.Number is for the quantity itself.
func (a *Axis) Place(x float64) int64 { return int64(math.Round(a.At(x) / axisResolution)) }

// SetAxis reads a text such as "contenders=clients - 1". Without a label, the formula is the label. The sweep's points
// must have been planned or added.
func (t *Totals) SetAxis(text string) (err error) {
	if len(t.Cells) == 0 {
		return errors.New("the sweep has no points")
	}
	label, expression, labelled := strings.CutLast(text, "=")
	if !labelled {
		expression = text
	}
	a, varied := &Axis{Label: strings.TrimSpace(cmp.Or(label, expression))}, t.Cells[0].Quantity
	a.Text = strings.TrimSpace(expression)
	a.formula, err = formula.Parse(a.Text, []string{"x", varied})
	if err != nil {
		return err
	}
	cells := slices.Clone(t.Cells)
	slices.SortStableFunc(cells, func(a, b *Cell) int { return cmp.Compare(a.Number, b.Number) })
	cells = slices.CompactFunc(cells, func(a, b *Cell) bool { return a.Value == b.Value })
	direction := 0
	for i, c := range cells {
		if value := a.At(NumberOf(c.Value)); math.IsNaN(value) || math.Abs(value) > 1/axisResolution {
			return fmt.Errorf("it has no value within ±%g at %s=%s", 1/axisResolution, varied, c.Value)
		}
		if i == 0 {
			continue
		}
		step := cmp.Compare(a.Place(NumberOf(c.Value)), a.Place(NumberOf(cells[i-1].Value)))
		if direction = cmp.Or(direction, step); step == 0 || step != direction {
			return fmt.Errorf("it must keep rising or falling with %s, and does not from %s to %s", varied, cells[i-1].Value,
				c.Value)
		}
	}
	t.Axis = a
	return nil
}
