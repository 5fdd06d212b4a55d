package chart

import (
	"math/big"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/wording"
)

// valueLabels words an axis of varied values. A unit that all values share stands once, after the name.
type valueLabels struct {
	name, unit string
	ticks      []string
}

func labelsOf(name, varied string, values []sweepValue) valueLabels {
	labels := valueLabels{name: name}
	var amounts []quantity.Amount
	var units []string
	for _, v := range values {
		v.text = wording.FullValue(varied, v.text)
		labels.ticks = append(labels.ticks, wording.VariedValue(v.text))
		amount, numeric := quantity.ParseAmount(v.text)
		if numeric {
			amounts = append(amounts, amount)
		}
		if numeric && !amount.IsZero() && !slices.Contains(units, amount.Unit) {
			units = append(units, amount.Unit)
		}
	}
	if len(amounts) < len(values) || len(units) != 1 || units[0] == "" {
		return labels
	}
	candidates := timeUnits
	if units[0] != quantity.Time {
		candidates = []axisUnit{{units[0], big.NewRat(1, 1)}}
	}
	for _, unit := range candidates {
		ticks := unit.ticks(amounts)
		if ticks != nil && (labels.unit == "" || len(strings.Join(ticks, "")) < len(strings.Join(labels.ticks, ""))) {
			labels.unit, labels.ticks = unit.name, ticks
		}
	}
	return labels
}

// axisUnit is a unit with its size in that of a quantity.Amount.
type axisUnit struct {
	name string
	size *big.Rat
}

// timeUnits are those from which an axis takes the one with the shortest labels.
var timeUnits = []axisUnit{
	{"µs", big.NewRat(1, 1e6)},
	{"ms", big.NewRat(1, 1e3)},
	{"s", big.NewRat(1, 1)},
	{"min", big.NewRat(60, 1)},
	{"h", big.NewRat(3600, 1)},
}

// ticks writes the amounts as exact numbers of the unit. It returns nil if one would be too long to read.
func (u axisUnit) ticks(amounts []quantity.Amount) (ticks []string) {
	const longest = 6
	for _, amount := range amounts {
		var ends []string
		for _, end := range []*big.Rat{amount.Low, amount.High} {
			n := new(big.Rat).Quo(end, u.size)
			digits, exact := n.FloatPrec()
			text := n.FloatString(digits)
			if !exact || len(text) > longest {
				return nil
			}
			ends = append(ends, text)
		}
		ticks = append(ticks, strings.Join(slices.Compact(ends), " to "))
	}
	return ticks
}

// axisLabel puts the unit and a remark on the scale behind a name, unless a user's label ends in that unit already.
func axisLabel(name, unit, remark string) string {
	name = strings.TrimSuffix(name, " ("+unit+")")
	details := strings.Trim(unit+", "+remark, ", ")
	if details == "" {
		return name
	}
	return name + " (" + details + ")"
}
