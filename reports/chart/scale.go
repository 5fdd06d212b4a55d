package chart

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/reports/wording"
)

// Scale is that of an axis. With the zero value the figure chooses.
type Scale string

// The scales that can be chosen.
const (
	Linear      Scale = "linear"
	Logarithmic Scale = "log"
)

// ParseScale reads the name of a scale.
func ParseScale(text string) (Scale, error) {
	if s := Scale(text); s == Linear || s == Logarithmic {
		return s, nil
	}
	return "", fmt.Errorf("%q: want %s or %s", text, Linear, Logarithmic)
}

// scales chooses those of a plot over the quantity. Both axes get the same by default, since linear growth looks
// exponential over a logarithmic axis, and like saturation on one. Only a share, which cannot grow, stays linear,
// and so does a measure that hardly grows.
func (s *sweepGrid) scales(k *sweepKind, values []float64) (x, y Scale) {
	_, shown, _ := s.risingValues()
	logX, logY := suitsLogarithm(shown), !slices.ContainsFunc(values, func(v float64) bool { return v <= 0 })
	switch both := cmp.Or(s.XScale, s.YScale); {
	case k.share && both == "" && inEqualSteps(shown):
		x, y = Linear, Linear
	case k.share:
		y = Linear
	case k.Name == sweep.Holders && both == "": // they are few
		y = Linear
		if spreadEvenly(shown) {
			x = Linear
		}
	case both == "" && logX && logY && isNarrow(values):
		x, y = Logarithmic, Linear
	case both != Linear && logX && logY:
		x, y = Logarithmic, Logarithmic
	case both == Linear || logX || spreadEvenly(shown):
		x, y = Linear, Linear
	}
	if y = cmp.Or(s.YScale, y); !logY {
		y = Linear
	}
	return cmp.Or(s.XScale, x), y
}

// isNarrow reports whether a logarithmic axis would magnify the differences between some positive values.
func isNarrow(values []float64) bool {
	const leastRatio = 3
	return len(values) > 0 && slices.Max(values) < leastRatio*slices.Min(values)
}

// on returns a vertical axis with another scale.
func (a axis) on(scale Scale) axis {
	label, logarithmic := a.ticks.(logarithmicTicks)
	step, isCount := a.ticks.(roundTicks)
	switch {
	case scale == Linear && logarithmic:
		a.ticks, a.logarithmic = labelledTicks(label), false
	case scale == Logarithmic && isCount && step == wholeNumbers:
		a.ticks, a.logarithmic = logarithmicCounts{}, true
	case scale == Logarithmic && !logarithmic:
		if label = wording.Count; a.percent {
			label = func(share float64) string { return wording.Count(100*share) + " %" }
		}
		a.ticks, a.logarithmic = label, true
	}
	return a
}

// fraction is a value's place on the axis, from 0 to 1.
func (a axis) fraction(value float64) float64 {
	if a.logarithmic {
		return math.Log(value/a.low) / math.Log(a.high/a.low)
	}
	return (value - a.low) / (a.high - a.low)
}

// moved shifts a value by a fraction of the axis.
func (a axis) moved(value, by float64) float64 {
	if a.logarithmic {
		return value * math.Pow(a.high/a.low, by)
	}
	return value + float64(by*(a.high-a.low))
}
