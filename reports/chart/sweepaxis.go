package chart

import (
	"cmp"
	"fmt"
	"iter"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"gonum.org/v1/plot"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/reports/chronicle"
)

type sweepValue struct {
	text   string
	number int64
}

// label is the value as an axis shows it.
func (v sweepValue) label() string {
	if d, err := time.ParseDuration(v.text); err == nil && d == 0 {
		return "0"
	}
	return valueWords(v.text)
}

// valueLabel is the cell's value with its unit.
func (c *sweepCell) valueLabel() string {
	return sweepValue{text: fullValue(c.Quantity, c.Value)}.label()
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
		ticks: ticksAt(ordinals(n), labels.ticks), labelRows: n,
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

// label is the user's label for a name, or the usual one.
func (t *SweepTotals) label(name, usual string) string {
	if own, given := t.Labels[name]; given {
		return own
	}
	return usual
}

// valueLabels words an axis with these values of a quantity.
func (t *SweepTotals) valueLabels(quantity string, values []sweepValue) valueLabels {
	return labelsOf(t.quantityLabel(quantity), quantity, values)
}

// quantityWords names a varied quantity.
func quantityWords(quantity string) string {
	usual, known := map[string]string{
		"latency": "one-way latency", "work": "work per critical section", "think": "think time",
		"readers": "share of readers",
	}[quantity]
	if !known {
		return variedFaultWords(quantity)
	}
	return usual
}

func (t *SweepTotals) quantityLabel(quantity string) string {
	usual := quantityWords(quantity)
	if cmp.Or(t.whole, t).some((*sweepCell).dropsPackets) {
		usual = lossWords(usual)
	}
	directions := cmp.Or(t.whole, t).distinct(func(c *sweepCell) string {
		return cmp.Or(c.Workload, &measure.Workload{}).Directions[quantity]
	})
	if len(directions) == 1 && directions[0] != "" {
		usual += " (" + directions[0] + ")"
	}
	return t.label(quantity, usual)
}

// dropsPackets tells packet loss from a lock's option named "loss".
func (c *sweepCell) dropsPackets() bool {
	return slices.ContainsFunc(c.faults(), func(text string) bool { return chronicle.ReadFault(text).LastsWholeRun() })
}

func lossWords(quantity string) string {
	if quantity == "loss" {
		return "packet loss"
	}
	return quantity
}

// firstValue matches the value at the start of a text such as "0.5 leases skew c2=1s".
var firstValue = regexp.MustCompile(`^[^=]*$|^\S*( (leases?|[mµun]?s|ppm)\b\S*| %)*`)

// furtherQuantities yields the names and values in a sweepCell.Besides.
func furtherQuantities(besides string) iter.Seq2[string, string] {
	return func(yield func(name, value string) bool) {
		for rest := besides; rest != ""; {
			name, after, _ := strings.Cut(rest, "=")
			value := firstValue.FindString(after)
			rest = strings.TrimPrefix(after[len(value):], " ")
			if !yield(name, value) {
				return
			}
		}
	}
}

// besidesWords names the values of the further quantities in a figure.
func (t *SweepTotals) besidesWords(besides string) string {
	var parts []string
	for quantity, value := range furtherQuantities(besides) {
		parts = append(parts, t.quantityLabel(quantity)+" = "+valueWords(fullValue(quantity, value)))
	}
	return strings.Join(parts, ", ")
}

// besidesLabel names the values of the further quantities in a CSV file.
func (t *SweepTotals) besidesLabel(besides string) string {
	if quantity, value, _ := strings.Cut(besides, "="); t.Labels[quantity] != "" {
		return t.Labels[quantity] + " = " + value
	}
	return besides
}

// Names lists what a label can replace: locks, the first two quantities, and what is counted.
func (t *SweepTotals) Names() []string {
	if len(t.cells) == 0 {
		return nil
	}
	first := t.cells[0]
	second, _, _ := strings.Cut(first.Besides, "=")
	return slices.Concat(t.locks(), []string{first.Quantity, second}, first.finds())
}

// ParseLabels reads texts such as "redis/getset=GETSET lock". Each begins with one of the names, or with a kind of
// plot, which stands for its vertical axis.
func ParseLabels(texts, names []string) (map[string]string, error) {
	names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == "" })
	labels := map[string]string{}
	for _, text := range texts {
		name := ""
		for _, known := range slices.Concat(names, SweepKinds()) {
			if strings.HasPrefix(text, known+"=") && len(known) > len(name) {
				name = known
			}
		}
		label := strings.TrimSpace(strings.TrimPrefix(text, name+"="))
		if name == "" || label == "" {
			return nil, fmt.Errorf("%q: want NAME=LABEL, where NAME is a kind of plot or one of %q", text, names)
		}
		for _, other := range names {
			if other != name && labels[other] == label {
				return nil, fmt.Errorf("%q: %s has that label already", text, other)
			}
		}
		if slices.Contains(names, label) && label != name {
			return nil, fmt.Errorf("%q: that label is the name of something else in the figures", text)
		}
		labels[name] = label
	}
	return labels, nil
}
