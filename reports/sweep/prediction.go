package sweep

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/formula"
)

// prediction is a formula for one kind of plot of a sweep.
type prediction struct {
	Kind, Text string
	formula    formula.Formula // of Cell.variables
}

// Along returns the formula as a function of the first quantity, at given values of the further ones.
func (p prediction) Along(besides string) func(x float64) float64 {
	_, values := (&Cell{Besides: besides}).variables()
	return func(x float64) float64 { return p.formula(append([]float64{x, x}, values[2:]...)) }
}

// Predict adds a formula of the varied quantities, to be drawn beside one metric, as in "throughput=1/work".
// The default kind is "violated" if the sweep counts something, and otherwise "throughput". The sweep's points must
// have been planned or added.
func (t *Totals) Predict(text string) error {
	if len(t.Cells) == 0 {
		return errors.New("the sweep has no points")
	}
	kind, expression, named := strings.Cut(text, "=")
	if !named {
		kind, expression = Throughput, text
	}
	if !named && t.Cells[0].Find != "" {
		kind = Violated
	}
	p := prediction{Kind: strings.TrimSpace(kind), Text: strings.TrimSpace(expression)}
	kinds := slices.DeleteFunc(MetricNames(), func(name string) bool { return MetricNamed(name).Column == "" })
	if !slices.Contains(kinds, p.Kind) {
		return fmt.Errorf("want FORMULA or KIND=FORMULA, where KIND is %s", quantity.Choice(kinds))
	}
	names, _ := t.Cells[0].variables()
	var err error
	p.formula, err = formula.Parse(p.Text, names)
	if err != nil {
		return err
	}
	for _, c := range t.Cells {
		own, values := c.variables()
		if !slices.Equal(own, names) || !IsDrawable(p.formula(values)) {
			return fmt.Errorf("it has no value from 0 to %g at %s; bound it with min or max", LargestPrediction, c.varied())
		}
	}
	t.Predictions = append(t.Predictions, p)
	return nil
}

// FormulaWords is a formula with the meaning of each variable that the figures call by another name.
func (t *Totals) FormulaWords(text string) string {
	first := t.Cells[0]
	names, _ := first.variables()
	words := []string{t.QuantityLabel(first.Quantity)}
	for _, name := range names[1:] {
		words = append(words, t.QuantityLabel(name))
	}
	return formula.Explained(text, names, words)
}

// LargestPrediction bounds the values of a formula.
const LargestPrediction = 1e15

// IsDrawable reports whether an axis can show a value of a formula.
func IsDrawable(value float64) bool { return value >= 0 && value <= LargestPrediction }

// variables are the varied quantities. The first is also named x, since it can be a whole fault.
func (c *Cell) variables() (names []string, values []float64) {
	first := NumberOf(c.Value)
	names, values = []string{"x", c.Quantity}, []float64{first, first}
	for name, value := range furtherQuantities(c.Besides) {
		names, values = append(names, name), append(values, NumberOf(value))
	}
	return names, values
}

// NumberOf is a value as a formula counts it; NaN for a word.
func NumberOf(value string) float64 {
	n, numeric := formula.Number(value)
	if !numeric {
		return math.NaN()
	}
	return n
}

// PredictionNames are the names by which labels refer to so many formulas: "predicted", "predicted2" and so on.
func PredictionNames(formulas int) (names []string) {
	for i := range formulas {
		names = append(names, fmt.Sprint("predicted", i+1))
	}
	if formulas > 0 {
		names[0] = "predicted"
	}
	return names
}
