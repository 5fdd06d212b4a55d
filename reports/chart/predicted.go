package chart

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/chart/formula"
)

// prediction is a formula for one kind of plot of a sweep.
type prediction struct {
	kind, text string
	formula    formula.Formula // of sweepCell.variables
}

// Predict draws a formula of the varied quantities beside the points of one kind of plot, as in "throughput=1/work".
// The default kind is "violated" if the sweep counts something, and otherwise "throughput". The sweep's points must
// have been planned or added.
func (t *SweepTotals) Predict(text string) error {
	if len(t.cells) == 0 {
		return errors.New("the sweep has no points")
	}
	kind, expression, named := strings.Cut(text, "=")
	if !named {
		kind, expression = throughputKind, text
	}
	if !named && t.cells[0].Find != "" {
		kind = violatedKind
	}
	p := prediction{kind: strings.TrimSpace(kind), text: strings.TrimSpace(expression)}
	kinds := slices.DeleteFunc(SweepKinds(), func(name string) bool { return kindNamed(name).column == "" })
	if !slices.Contains(kinds, p.kind) {
		return fmt.Errorf("want FORMULA or KIND=FORMULA, where KIND is %s", quantity.Choice(kinds))
	}
	names, _ := t.cells[0].variables()
	var err error
	p.formula, err = formula.Parse(p.text, names)
	if err != nil {
		return err
	}
	for _, c := range t.cells {
		own, values := c.variables()
		if !slices.Equal(own, names) || !isDrawable(p.formula(values)) {
			return fmt.Errorf("it has no value from 0 to %g at %s; bound it with min or max", largestPrediction, c.varied())
		}
	}
	t.predictions = append(t.predictions, p)
	return nil
}

const largestPrediction = 1e15

func isDrawable(value float64) bool { return value >= 0 && value <= largestPrediction }

// variables are the varied quantities. The first is also named x, since it can be a whole fault.
func (c *sweepCell) variables() (names []string, values []float64) {
	first := numberOf(c.Value)
	names, values = []string{"x", c.Quantity}, []float64{first, first}
	for name, value := range furtherQuantities(c.Besides) {
		names, values = append(names, name), append(values, numberOf(value))
	}
	return names, values
}

// numberOf is a value as a formula counts it; NaN for a word.
func numberOf(value string) float64 {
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

// addPredictions gives each formula a curve for each value of the further quantities.
func (s *sweep) addPredictions(l *lines) {
	labels := PredictionNames(len(s.predictions))
	for i, p := range s.predictions {
		if p.kind != l.kind.name {
			continue
		}
		dashes := curve(1 + (max(len(l.curves), 1)-1+len(l.predicted))%4).Dashes // those that no line has, but never solid
		drawn := series{
			name: s.label(labels[i], "predicted: "+p.text),
			line: draw.LineStyle{Color: black, Width: 0.8, Dashes: dashes},
		}
		for _, besides := range s.distinct(func(c *sweepCell) string { return c.Besides }) {
			_, values := (&sweepCell{Besides: besides}).variables()
			at := func(x float64) float64 { return p.formula(append([]float64{x, x}, values[2:]...)) }
			drawn.lines = append(drawn.lines, s.sampled(at, l.places))
			for _, v := range s.values {
				name := strings.TrimSuffix(drawn.name+", "+s.besidesLabel(besides), ", ")
				value := decimalsOf(at(numberOf(v.text)))[0]
				l.rows = append(l.rows, []string{name, v.text, "predicted", value, "", "", "", "", "", numberCell(v.text)})
			}
		}
		l.predicted = append(l.predicted, drawn)
	}
}

// sampled evaluates a function at the values of the quantity, and between them.
func (s *sweep) sampled(at func(float64) float64, places []float64) (points plotter.XYs) {
	const samplesPerInterval = 16
	for i := range (len(places)-1)*samplesPerInterval + 1 {
		left := i / samplesPerInterval
		right := min(left+1, len(places)-1)
		part := float64(i%samplesPerInterval) / samplesPerInterval
		between := func(from, to float64) float64 { return from + float64(part*(to-from)) }
		x := between(numberOf(s.values[left].text), numberOf(s.values[right].text))
		points = append(points, plotter.XY{X: between(places[left], places[right]), Y: at(x)})
	}
	return points
}

// clipPredictions breaks the curves where the vertical axis cannot show them, and returns the range of the rest.
func (l *lines) clipPredictions() (low, high float64) {
	low, high = math.Inf(1), math.Inf(-1)
	for i := range l.predicted {
		var parts []plotter.XYs
		for _, whole := range l.predicted[i].lines {
			joined := false
			for _, p := range whole {
				shown := isDrawable(p.Y) && p.Y <= l.ceiling && (!l.y.logarithmic || p.Y >= 1/largestPrediction)
				if shown && !joined {
					parts = append(parts, nil)
				}
				if shown {
					parts[len(parts)-1] = append(parts[len(parts)-1], p)
					low, high = min(low, p.Y), max(high, p.Y)
				}
				joined = shown
			}
		}
		l.predicted[i].lines = parts
		if parts == nil {
			l.warning = sentences(l.warning, "A formula lies beyond the vertical axis, and is not drawn.")
		}
	}
	return low, high
}
