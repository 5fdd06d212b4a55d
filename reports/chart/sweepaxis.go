package chart

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/plot"

	"github.com/picklock-dev/picklock/reports/stats"
	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/reports/wording"
)

type sweepValue struct {
	text   string
	number int64
}

// closest is the least distance between values in rising order.
func closest(values []sweepValue) float64 {
	least := math.Inf(1)
	for i := 1; i < len(values); i++ {
		least = min(least, float64(values[i].number)-float64(values[i-1].number))
	}
	return least
}

func suitsLogarithm(values []sweepValue) bool {
	return values[0].number > 0 && closest(values) > 0 && !strings.HasSuffix(values[0].text, "%")
}

// inEqualSteps reports whether three or more values were chosen for a linear axis.
func inEqualSteps(values []sweepValue) bool {
	span := float64(values[len(values)-1].number) - float64(values[0].number)
	return len(values) > 2 && closest(values)*float64(len(values)-1) == span
}

// spreadEvenly reports whether a linear axis keeps the values apart.
func spreadEvenly(values []sweepValue) bool {
	span := float64(values[len(values)-1].number) - float64(values[0].number)
	return span > 0 && closest(values) >= span/20
}

// quantityAxis places the values on a scale. By default that is logarithmic if all are above zero, and linear if that
// keeps them apart. Otherwise they stand at equal distances.
func quantityAxis(labels valueLabels, values []sweepValue, scale Scale) (x axis, places []float64) {
	first, last := float64(values[0].number), float64(values[len(values)-1].number)
	for _, v := range values {
		places = append(places, float64(v.number))
	}
	switch {
	case scale != Linear && suitsLogarithm(values):
		room := max(1.12, math.Pow(last/first, 0.04))
		x = axis{
			label: axisLabel(labels.name, labels.unit, "log scale"), low: first / room, high: last * room, logarithmic: true,
		}
	case spreadEvenly(values), scale == Linear && last > first && closest(values) > 0:
		x = axis{label: axisLabel(labels.name, labels.unit, ""), low: first - (last-first)/25, high: last + (last-first)/25}
	default:
		x = ordinalAxis(labels)
		if last > first {
			x.label = axisLabel(labels.name, labels.unit, "not to scale")
		}
		return x, ordinals(len(values))
	}
	x.ticks, x.labelRows = ticksAt(places, labels.ticks), 1
	return x, places
}

// ordinalAxis has the values at 0, 1, 2 and so on. Only its label tells a value, so none is left out.
func ordinalAxis(labels valueLabels) axis {
	n := len(labels.ticks)
	return axis{
		label: axisLabel(labels.name, labels.unit, ""), low: -0.5, high: float64(n) - 0.5,
		ticks: ticksAt(ordinals(n), labels.ticks), labelRows: n, ordinal: true,
	}
}

func ordinals(n int) (places []float64) {
	for i := range n {
		places = append(places, float64(i))
	}
	return places
}

func ticksAt(places []float64, labels []string) (ticks plot.ConstantTicks) {
	for i, label := range labels {
		ticks = append(ticks, plot.Tick{Value: places[i], Label: fit(label, style(labelSize), 120)})
	}
	return ticks
}

// valueLabels words an axis with these values of a quantity.
func (s Sweep) valueLabels(quantity string, values []sweepValue) valueLabels {
	return labelsOf(s.QuantityLabel(quantity), quantity, values)
}

// shownValues are the values of the quantity, or those of the user's formula of it. They are in the order of s.values.
func (s *sweepGrid) shownValues() (valueLabels, []sweepValue) {
	if s.Axis == nil {
		return s.valueLabels(s.first.Quantity, s.values), s.values
	}
	labels, shown := valueLabels{name: s.Axis.Label}, make([]sweepValue, len(s.values))
	for i, v := range s.values {
		x := sweep.NumberOf(v.text)
		shown[i] = sweepValue{strconv.FormatFloat(stats.Round(s.Axis.At(x), 4), 'f', -1, 64), s.Axis.Place(x)}
		labels.ticks = append(labels.ticks, shown[i].text)
	}
	return labels, shown
}

// valueWords are the values of the quantity with their units.
func (s *sweepGrid) valueWords() (words []string) {
	for _, v := range s.values {
		words = append(words, wording.VariedValue(wording.FullValue(s.first.Quantity, v.text)))
	}
	return words
}

// axisNote gives the user's formula of the horizontal axis, and the values that it hides; "" if there is none.
func (s *sweepGrid) axisNote() string {
	if s.Axis == nil {
		return ""
	}
	return fmt.Sprintf("The horizontal axis is %s, for %s = %s.", s.FormulaWords(s.Axis.Text),
		s.QuantityLabel(s.first.Quantity), strings.Join(s.valueWords(), ", "))
}

// risingValues is shownValues in the order of the axis, which a falling formula reverses.
func (s *sweepGrid) risingValues() (labels valueLabels, values []sweepValue, reversed bool) {
	labels, values = s.shownValues()
	if reversed = values[0].number > values[len(values)-1].number; reversed {
		slices.Reverse(labels.ticks)
		slices.Reverse(values)
	}
	return labels, values, reversed
}

// horizontalAxis returns the axis of the first quantity, and the place of each of s.values.
func (s *sweepGrid) horizontalAxis(scale Scale) (axis, []float64) {
	labels, values, reversed := s.risingValues()
	x, places := quantityAxis(labels, values, scale)
	if reversed {
		slices.Reverse(places)
	}
	return x, places
}
