package chart

import (
	"cmp"
	"errors"
	"fmt"
	"image/color"
	"math"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/stats"
	"github.com/picklock-dev/picklock/reports/wording"
)

// Phase is the data of a phase diagram: how often a property was violated over two quantities.
type Phase struct {
	Subject   string // property, lock and scenario
	X, Y      PhaseAxis
	Cells     []PhaseCell // an evenly spaced grid, in any order
	Predicted *PhaseBound // may be nil
	// FractionalX and FractionalY say that the values of an axis are billionths.
	FractionalX, FractionalY bool
	// PercentX and PercentY say that they are billionths of a percent.
	PercentX, PercentY bool
	// UnitX and UnitY name the unit of values that are no durations, such as "ppm" or "leases".
	UnitX, UnitY string
	// DirectionX and DirectionY are a word such as "slow" if the values ran with a minus sign.
	DirectionX, DirectionY string

	curves []phaseCurve
}

// PhaseAxis is a quantity that is varied.
type PhaseAxis struct {
	Name     string
	Duration bool // values are nanoseconds
}

// PhaseCell counts the seeds of one pair of values.
type PhaseCell struct {
	X, Y                      int64
	Seeds, Violated, Untested int
}

// PhaseBound is a predicted threshold, X = Factor*Y + Offset.
type PhaseBound struct {
	Factor, Offset int64
	Formula        string
}

// Probe is one value that a bisection tried.
type Probe struct {
	Value           int64
	Seeds           int
	Broke, Untested bool
	Seed            uint64 // that broke
	Tested          int    // seeds that could have shown a violation; 0 = all, unless Untested
}

// variedAxis is a PhaseAxis whose values may be billionths.
type variedAxis struct {
	PhaseAxis

	fractional bool
	unit       string
	direction  string
}

func newVariedAxis(a PhaseAxis, fractional, percent bool, unit, direction string) variedAxis {
	if a.Duration {
		unit = quantity.Time
	} else if percent {
		unit = quantity.Percent
	}
	return variedAxis{a, fractional, unit, direction}
}

func (p *Phase) x() variedAxis {
	return newVariedAxis(p.X, p.FractionalX, p.PercentX, p.UnitX, p.DirectionX)
}

func (p *Phase) y() variedAxis {
	return newVariedAxis(p.Y, p.FractionalY, p.PercentY, p.UnitY, p.DirectionY)
}

// words names the quantity.
func (a variedAxis) words() string {
	if a.direction != "" {
		return wording.Quantity(a.Name) + " (" + a.direction + ")"
	}
	if a.unit == quantity.Percent {
		return wording.Loss(wording.Quantity(a.Name))
	}
	return wording.Quantity(a.Name)
}

// label names the quantity with its unit. The axis of a probability shows only the varied part of it.
func (a variedAxis) label() string {
	unit := a.unit
	if odds := wording.VariedOdds.FindStringSubmatch(a.Name); odds != nil {
		unit = "N in " + strings.Replace(odds[1], "?", "N", 1)
	}
	if unit == "N in N/100" {
		unit = quantity.Percent
	}
	return axisLabel(a.words(), unit, "")
}

// withUnit is a value as a scenario has it.
func (a variedAxis) withUnit(value int64) string {
	if a.Duration {
		return quantity.Literal(time.Duration(value))
	}
	return wording.FullValue(a.Name, quantity.WithUnit(a.text(value), a.unit))
}

func (a variedAxis) number(value int64) float64 {
	if a.Duration || a.fractional {
		return time.Duration(value).Seconds()
	}
	return float64(value)
}

func (a variedAxis) text(value int64) string {
	if a.fractional {
		return quantity.Billionths(value)
	}
	if a.Duration {
		return quantity.Decimal(time.Duration(value), 9)
	}
	return strconv.FormatInt(value, 10)
}

// axis covers the values, with half their mean distance on both sides.
func (a variedAxis) axis(values []int64) (covering axis, half float64) {
	values = slices.Compact(slices.Sorted(slices.Values(values)))
	low, high := a.number(values[0]), a.number(values[len(values)-1])
	half = cmp.Or((high-low)/float64(max(len(values)-1, 1)), 1) / 2
	ticks := decimals
	if !a.Duration && !a.fractional {
		ticks = wholeNumbers
	}
	return axis{label: a.label(), low: low - half, high: high + half, ticks: ticks}, half
}

// Threshold is the data of a bisection.
type Threshold struct {
	Subject    string // property, lock and scenario
	X          PhaseAxis
	Fractional bool    // the values are billionths
	Probes     []Probe // in ascending order
	Percent    bool    // the values are billionths of a percent
	Unit       string  // of values that are no durations, such as "ppm" or "leases"
	Direction  string  // a word such as "slow" if the values ran with a minus sign
}

// edge returns the violation that is nearest to the safe end of the range, or -1, and its name.
func (t *Threshold) edge() (index int, name string) {
	if last := len(t.Probes) - 1; t.Probes[0].Broke && !t.Probes[last].Broke {
		for !t.Probes[last].Broke {
			last--
		}
		return last, "last violation at "
	}
	return slices.IndexFunc(t.Probes, func(p Probe) bool { return p.Broke }), "first violation at "
}

// Figure draws the values by their result.
func (t *Threshold) Figure() (*Figure, error) {
	x, probes := newVariedAxis(t.X, t.Fractional, t.Percent, t.Unit, t.Direction), t.Probes
	if len(probes) == 0 {
		return nil, errors.New("no value was tried")
	}
	lanes := slices.DeleteFunc(slices.Clone(probeResults), func(result string) bool {
		return !slices.ContainsFunc(probes, func(p Probe) bool { return p.result() == result })
	})
	f := &Figure{
		title: "Threshold: " + t.Subject, y: laneAxis(lanes), height: frameHeight + 30*vg.Length(len(lanes)),
		rows: [][]string{{"value", "seeds", "broke", "seed"}}, caption: "Each mark is a value that was tried.",
		series: []series{
			{dot: glyph(vermillion, 3.5, cross{})}, {dot: circle(grey, 3)}, {dot: glyph(grey, 3, draw.RingGlyph{})},
		},
	}
	var values []int64
	unseen := 0.0 // the highest rate that a value without violations may have
	edge, edgeName := t.edge()
	for i, p := range probes {
		value, seed, at := x.text(p.Value), "", x.number(p.Value)
		if x.Duration || x.fractional { // the CSV has whole numbers without their unit
			value = x.withUnit(p.Value)
		}
		if p.Broke {
			seed = strconv.FormatUint(p.Seed, 10)
		} else if tested := cmp.Or(p.Tested, p.Seeds); !p.Untested && tested > 0 {
			_, high := stats.Wilson(0, tested)
			unseen = max(unseen, high)
		}
		if i == edge {
			f.series = append(f.series, series{
				name:  edgeName + spacedUnit.Replace(wording.Value(x.withUnit(p.Value))),
				line:  draw.LineStyle{Color: vermillion, Width: 1.5, Dashes: curve(1).Dashes},
				lines: []plotter.XYs{{{X: at, Y: f.y.low}, {X: at, Y: f.y.high}}},
			})
		}
		marks := &f.series[slices.Index(probeResults, p.result())]
		marks.dots = append(marks.dots, plotter.XY{X: at, Y: lane(slices.Index(lanes, p.result()), len(lanes))})
		f.rows = append(f.rows, []string{value, strconv.Itoa(p.Seeds), strconv.FormatBool(p.Broke), seed})
		values = append(values, p.Value)
	}
	f.x, _ = x.axis(values)
	f.caption += unseenRate("value", unseen)
	f.note = "Up to " + quantity.Plural(slices.MaxFunc(probes, func(a, b Probe) int { return a.Seeds - b.Seeds }).Seeds,
		"run") + " per value." + unseenRate("value", unseen)
	return f, nil
}

var spacedUnit = strings.NewReplacer(quantity.Percent, " %", quantity.PPM, " ppm")

// probeResults are the rows of a threshold plot.
var probeResults = []string{"violation", "no violation", "not exercised"}

func (p Probe) result() string {
	switch {
	case p.Broke:
		return probeResults[0]
	case p.Untested:
		return probeResults[2]
	}
	return probeResults[1]
}

// unseenRate is the sentence of a caption that bounds the violations which no seed showed.
func unseenRate(place string, rate float64) string {
	if rate == 0 {
		return ""
	}
	return fmt.Sprintf(" A %s without violations may have a rate of up to %s (95 %% Wilson interval).", place,
		quantity.PercentUp(rate))
}

// phaseShades are the classes of violation rates.
var phaseShades = []struct {
	upTo float64
	name string
	fill color.NRGBA
}{
	{0, "no violation", noViolation},
	{0.1, "up to 10 % of runs", violationShade(0.1)},
	{0.5, "up to 50 % of runs", violationShade(0.4)},
	{math.Nextafter(1, 0), "over 50 % of runs", violationShade(0.75)},
	{1, "every run", vermillion},
}

// PhasePlot draws a phase diagram. A cell's shade is the violation rate among the seeds that are not Untested.
func PhasePlot(phase *Phase) (*Figure, error) {
	if len(phase.Cells) == 0 {
		return nil, errors.New("no value was tried")
	}
	var xs, ys []int64
	for _, c := range phase.Cells {
		xs, ys = append(xs, c.X), append(ys, c.Y)
	}
	x, halfWidth := phase.x().axis(xs)
	y, halfHeight := phase.y().axis(ys)
	f := &Figure{
		title: "Violations of " + phase.Subject, x: x, y: y, series: make([]series, len(phaseShades)+1),
		rows: [][]string{{phase.X.Name, phase.Y.Name, "seeds", "violated", "untested", "rate", "rate_low", "rate_high"}},
	}
	share := func(rate float64) string { return strconv.FormatFloat(rate, 'f', 4, 64) }
	unseen := 0.0 // the highest rate that a cell without violations may have
	for _, c := range phase.Cells {
		class, look := len(phaseShades), series{name: "not exercised", fill: pale(grey, 120), hatched: true}
		rate, low, high := "", 0.0, 1.0
		if tested := c.Seeds - c.Untested; tested > 0 {
			measured := min(float64(c.Violated)/float64(tested), 1)
			class = sort.Search(len(phaseShades), func(i int) bool { return measured <= phaseShades[i].upTo })
			look, rate = series{name: phaseShades[class].name, fill: phaseShades[class].fill}, share(measured)
			if low, high = stats.Wilson(c.Violated, tested); c.Violated == 0 {
				unseen = max(unseen, high)
			}
		}
		x, y := phase.x().number(c.X), phase.y().number(c.Y)
		look.line = draw.LineStyle{Color: color.White, Width: 0.5}
		look.areas = append(f.series[class].areas, area{x - halfWidth, x + halfWidth, y - halfHeight, y + halfHeight})
		f.series[class] = look
		f.rows = append(f.rows, []string{
			phase.x().text(c.X), phase.y().text(c.Y), strconv.Itoa(c.Seeds), strconv.Itoa(c.Violated), strconv.Itoa(c.Untested),
			rate, share(low), share(high),
		})
	}
	f.caption = phase.runsNote() + unseenRate("cell", unseen)
	f.note = f.caption
	phase.drawPredictions(f)
	return f, nil
}

// runsNote says how many runs the shares of the cells are taken of.
func (p *Phase) runsNote() string {
	var tested []int
	for _, c := range p.Cells {
		if c.Seeds > c.Untested {
			tested = append(tested, c.Seeds-c.Untested)
		}
	}
	note := quantity.Plural(p.Cells[0].Seeds, "run") + " per cell"
	if len(tested) > 0 && slices.Min(tested) < p.Cells[0].Seeds {
		note += "; a share is of the " + wording.Counts(slices.Min(tested), slices.Max(tested), "run") +
			" in which the checker did not give up"
	}
	return note + "."
}
