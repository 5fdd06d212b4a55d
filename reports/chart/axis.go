package chart

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/stats"
	"github.com/picklock-dev/picklock/reports/wording"
)

// axis is one direction of a chart.
type axis struct {
	seconds bool // its values are durations
	// ordinal says that the values stand at equal distances, and that the places between them mean nothing.
	ordinal bool

	label       string
	low, high   float64
	ticks       plot.Ticker
	logarithmic bool
	shrinks     bool // high bounds the error bars, and the axis ends above the data
	percent     bool // its values are shares
	lanes       bool // it has names instead of a scale
	// labelRows is how many rows the labels of a horizontal axis may fill; 0 = one. It is set where the ticks are the
	// values of a sweep.
	labelRows int
}

func (a axis) set(to *plot.Axis) {
	to.Padding = 0
	to.Min, to.Max, to.Tick.Marker, to.Tick.Length = a.low, a.high, a.ticks, 5
	to.Tick.Label.Font = style(labelSize).Font
	to.LineStyle.Color, to.Tick.LineStyle.Color = grey, grey
	if a.logarithmic {
		to.Scale = plot.LogScale{}
	}
	if a.lanes {
		to.Tick.Length = 0
	}
}

// labelled lengthens a vertical axis until the values from least to most lie between two of its labels. Otherwise a
// reader has to extrapolate, which on a logarithmic scale nobody can.
func (a axis) labelled(least, most float64) axis {
	const step, mostSteps, rounding = 0.005, 400, 1e-9
	for range mostSteps {
		below, above := false, false
		for _, tick := range a.ticks.Ticks(a.low, a.high) {
			below = below || tick.Label != "" && a.fraction(tick.Value) <= a.fraction(least)+rounding
			above = above || tick.Label != "" && a.fraction(tick.Value) >= a.fraction(most)-rounding
		}
		switch {
		case !above:
			a.high = a.moved(a.high, step)
		case !below:
			a.low = a.moved(a.low, -step)
		default:
			return a
		}
	}
	return a
}

// countAxis is a vertical axis from zero to a little beyond a count.
func countAxis(label string, most float64) axis {
	return axis{label: label, high: most * 1.06, ticks: wholeNumbers}.labelled(0, most)
}

// laneAxis has a lane of height 1 for each name, the first on top. Counts stand below the names, which then
// take up to two lines.
func laneAxis(names []string, counts ...string) axis {
	var ticks plot.ConstantTicks
	for i, name := range names {
		label := fit(name, style(labelSize), 170)
		if i < len(counts) {
			lines := wrapName(visible.Line(name), 110)
			if len(lines) > 2 {
				lines = []string{lines[0], fit(strings.Join(lines[1:], " "), style(smallSize), 110)}
			}
			label = strings.Join(append(lines, counts[i]), "\n")
		}
		ticks = append(ticks, plot.Tick{Value: lane(i, len(names)), Label: label})
	}
	return axis{low: -0.5, high: float64(len(names)) - 0.5, ticks: ticks, lanes: true}
}

// lanesHeight is the least at which the names of the lanes stay apart.
func (a axis) lanesHeight() vg.Length {
	ticks, lines := a.ticks.Ticks(a.low, a.high), 1
	for _, tick := range ticks {
		lines = max(lines, strings.Count(tick.Label, "\n")+1)
	}
	return (tickRowHeight*vg.Length(lines) + 2) * vg.Length(len(ticks))
}

// lane is the middle of a lane.
func lane(i, lanes int) float64 { return float64(lanes - 1 - i) }

// shareAxis goes from nothing to all and is marked at quarters.
func shareAxis(label string) axis {
	var ticks plot.ConstantTicks
	for i := range 5 {
		ticks = append(ticks, plot.Tick{Value: float64(i) / 4, Label: strconv.Itoa(25*i) + " %"})
	}
	return axis{label: label, high: 1, ticks: ticks, percent: true}
}

// percentTicks marks shares at round percentages.
type percentTicks struct{}

// Ticks implements plot.Ticker.
func (percentTicks) Ticks(low, high float64) []plot.Tick {
	ticks := decimals.Ticks(100*low, 100*high)
	for i, tick := range ticks {
		ticks[i] = plot.Tick{Value: tick.Value / 100, Label: tick.Label + " %"}
	}
	return ticks
}

// durationAxis is a logarithmic axis of times, with a little room on both sides.
func durationAxis(label string, least, most time.Duration) axis {
	return axis{
		label: label + " (log scale)", low: stats.AxisSeconds(int64(least)) * 0.8,
		high:  stats.AxisSeconds(int64(most)) * 1.25,
		ticks: logarithmicTicks(wording.Duration), logarithmic: true,
	}
}

// roundTicks marks an axis at round values that are at least so far apart, with as many decimals as that takes.
type roundTicks float64

// The marks of axes of seconds and of counts.
const (
	decimals     roundTicks = 0
	wholeNumbers roundTicks = 1
)

// Ticks implements plot.Ticker.
func (least roundTicks) Ticks(low, high float64) []plot.Tick {
	step, digits := roundStep(max((high-low)/8, float64(least)))
	var ticks []plot.Tick
	for k := math.Ceil(low/step - 1e-9); k*step <= high+step*1e-9; k++ {
		value := k*step + 0 // never -0
		ticks = append(ticks, plot.Tick{Value: value, Label: strconv.FormatFloat(value, 'f', digits, 64)})
	}
	return ticks
}

// roundStep is the smallest of 1, 2 and 5 times a power of ten that is not below a length, and the decimals it has.
func roundStep(least float64) (step float64, digits int) {
	power := math.Floor(math.Log10(least))
	digits = max(0, -int(power))
	for _, factor := range []float64{1, 2, 5} {
		if step = factor * math.Pow(10, power); step >= least*(1-1e-9) {
			return step, digits
		}
	}
	return 10 * math.Pow(10, power), max(0, digits-1)
}

// logarithmicTicks marks 1, 2 and 5 times the powers of ten with a label, and what lies between without. Over many
// decades only powers of ten have a label. An axis too short for three such labels is marked at round values.
type logarithmicTicks func(value float64) string

// Ticks implements plot.Ticker.
func (label logarithmicTicks) Ticks(low, high float64) []plot.Tick {
	all := math.Log10(high/low) < 3.2
	var ticks []plot.Tick
	labels := 0
	for power := math.Floor(math.Log10(low)); power <= math.Ceil(math.Log10(high)); power++ {
		for factor := 1; factor <= 9; factor++ {
			tick := plot.Tick{Value: float64(factor) * math.Pow(10, power)}
			if factor == 1 || all && (factor == 2 || factor == 5) {
				tick.Label = label(tick.Value)
			}
			if tick.Value >= low*(1-1e-9) && tick.Value <= high*(1+1e-9) {
				if ticks = append(ticks, tick); tick.Label != "" {
					labels++
				}
			}
		}
	}
	if labels < 3 && low < high && all {
		return labelledTicks(label).Ticks(low, high)
	}
	return ticks
}

// logarithmicCounts marks no fractions above 1. A mean of counts can lie below that.
type logarithmicCounts struct{}

// Ticks implements plot.Ticker.
func (logarithmicCounts) Ticks(low, high float64) []plot.Tick {
	return slices.DeleteFunc(logarithmicTicks(wording.Count).Ticks(low, high), func(tick plot.Tick) bool {
		return tick.Value > 1 && math.Abs(tick.Value-math.Round(tick.Value)) > 1e-9
	})
}

// labelledTicks marks a few round values, each with its unit.
type labelledTicks func(value float64) string

// Ticks implements plot.Ticker.
func (label labelledTicks) Ticks(low, high float64) []plot.Tick {
	ticks := roundTicks((high-low)/5).Ticks(low, high)
	for i := range ticks {
		if ticks[i].Label = "0"; ticks[i].Value != 0 {
			ticks[i].Label = label(ticks[i].Value)
		}
	}
	return ticks
}
