package chart

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/stats"
	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/reports/wording"
)

// sweepKind is one kind of plot of a sweep, usually a line for each lock against the quantity that was varied.
type sweepKind struct {
	*sweep.Metric

	title string
	y     axis   // without high it reaches from 0 to the greatest value; a logarithmic one from the least
	note  string // of the caption
	// draw replaces the lines against the quantity.
	draw func(s *sweepGrid, k *sweepKind) (*Figure, error)
	// having is what a run needs in order to have a value, where many runs lack it.
	having string
	// share says that its values lie between 0 and 1 whatever the load.
	share bool
}

// Sweep draws the totals of a sweep.
type Sweep struct {
	*sweep.Totals

	// XScale is that of the varied quantity, and YScale that of the measures in line charts.
	XScale, YScale Scale
}

// of returns a Sweep that draws other totals on the same scales.
func (s Sweep) of(t *sweep.Totals) Sweep {
	s.Totals = t
	return s
}

const anOverlap = "an overlap"

func waitAxis(name string) axis {
	return axis{label: name, ticks: logarithmicTicks(wording.Duration), logarithmic: true, seconds: true}
}

var medianAxis, tailAxis = waitAxis("median wait"), waitAxis("99th percentile of wait")

// meanWait is a kind of plot of the mean of some waits.
func meanWait(name, whose string) sweepKind {
	return sweepKind{
		Metric: sweep.MetricNamed(name), title: "Mean wait" + whose, y: waitAxis("mean wait" + whose),
		note: "An unfinished wait counts for as long as it lasted (Kaplan-Meier estimate), so a run's mean is too low if " +
			"its longest wait is unfinished. ",
	}
}

// sweepKinds has the look of each metric, in the order of the metrics.
var sweepKinds = []sweepKind{
	{
		Metric: sweep.MetricNamed(sweep.Throughput), title: "Throughput",
		y: axis{label: "grants per second", ticks: decimals},
	},
	{Metric: sweep.MetricNamed("wait"), title: "Median wait", y: medianAxis, draw: medianWait},
	{Metric: sweep.MetricNamed("wait-p99"), title: "99th percentile of the wait", y: tailAxis},
	{
		Metric: sweep.MetricNamed("wait-throughput"), title: "Median wait against throughput", y: medianAxis,
		draw: againstThroughput,
	},
	{
		Metric: sweep.MetricNamed("wait-p99-throughput"), title: "99th percentile of the wait against throughput",
		y: tailAxis, draw: againstThroughput,
	},
	{Metric: sweep.MetricNamed("wait-cdf"), draw: waitDistribution},
	{Metric: sweep.MetricNamed("wait-tail"), draw: waitTail},
	{Metric: sweep.MetricNamed("handoff"), draw: handoffDistribution},
	{
		Metric: sweep.MetricNamed(sweep.Requests), title: "Server requests per grant",
		y: axis{label: "requests per grant", logarithmic: true, ticks: logarithmicTicks(wording.Count)},
	},
	{
		Metric: sweep.MetricNamed(sweep.Utilization), title: "Server utilization",
		y:    axis{label: "server utilization", high: 1, ticks: percentTicks{}, shrinks: true, percent: true},
		note: "The share of the time in which the busiest server worked. ",
	},
	{
		Metric: sweep.MetricNamed("wake-ups"), title: "Notifications per grant",
		y:    axis{label: "notifications per grant", ticks: decimals},
		note: "Watch events, messages to subscribers and ended blocking commands; one waiter can get several. ",
	},
	{Metric: sweep.MetricNamed(sweep.Violated), share: true, draw: violatedShare},
	{
		Metric: sweep.MetricNamed(sweep.Overlap), title: "Duration of overlaps", having: anOverlap,
		y:    waitAxis("longest overlap"),
		note: "The longest overlap of each run that has one, even in a warm-up. ",
	},
	{
		Metric: sweep.MetricNamed(sweep.Holders), title: "Simultaneous holders", having: anOverlap,
		y:    axis{label: "most holders at once", ticks: wholeNumbers},
		note: "The most holders at once in each run that has an overlap, even in a warm-up. ",
	},
	{
		Metric: sweep.MetricNamed(sweep.Jain), title: "Fairness", share: true,
		y:    axis{label: "Jain's fairness index", high: 1, ticks: decimals},
		note: "Over grants per client: 1 means equal shares, 1/n that one of n clients got every grant. ",
	},
	{
		Metric: sweep.MetricNamed(sweep.Overtakes), title: "Most overtakes of a waiter",
		y:    axis{label: "most overtakes of one waiter", ticks: wholeNumbers},
		note: "The largest number of later requests that were granted during one wait. ",
	},
	meanWait(sweep.MeanWait, ""),
	meanWait(sweep.ReaderWait, " of readers"),
	meanWait(sweep.WriterWait, " of writers"),
	{
		Metric: sweep.MetricNamed(sweep.Leaderless), title: "Time without a leader", having: "the end of a leader",
		y: waitAxis("time without a leader"),
		note: "The longest of each run, from a leader's crash or return, or else from its last duty, to the next duty " +
			"or the end of the run. ",
	},
	{
		Metric: sweep.MetricNamed(sweep.DutyGap), title: "Longest gap between duties", having: "a duty",
		y:    waitAxis("time without a duty"),
		note: "The longest of each run. It includes an outage after which the same leader goes on. ",
	},
}

func (k *sweepKind) valueText(value float64) string {
	switch {
	case k.Quantile > 0:
		return wording.Duration(stats.Round(value, 2))
	case k.y.seconds:
		return wording.Duration(stats.Round(value, 3))
	case k.y.percent:
		return shareText(value)
	}
	return threeDigits(value)
}

// SweepKinds names the kinds of plots that [Sweep.Draw] can draw.
func SweepKinds() []string {
	var names []string
	for i := range sweepKinds {
		names = append(names, sweepKinds[i].Name)
	}
	return names
}

func kindNamed(name string) *sweepKind { return &sweepKinds[slices.Index(SweepKinds(), name)] }

// Draw draws one kind of plot of a sweep: a line for each lock against the quantity that was varied, over all seeds.
// An error says in one line why these runs do not support it.
func (s Sweep) Draw(kind string) (*Figure, error) {
	i := slices.Index(SweepKinds(), kind)
	if i < 0 {
		return nil, fmt.Errorf("%q is not a kind of sweep plot: want one of %s", kind, strings.Join(SweepKinds(), ", "))
	}
	k := &sweepKinds[i]
	t, err := s.CellsFor(k.Metric)
	if err != nil {
		return nil, err
	}
	grid, err := newSweepGrid(s.of(t), k)
	if err != nil {
		return nil, err
	}
	if why := grid.WhyLeftOut(k.Metric); why != "" {
		return nil, errors.New(why)
	}
	draw := k.draw
	if draw == nil {
		draw = againstQuantity
	}
	f, err := draw(grid, k)
	if err != nil {
		return nil, err
	}
	grid.finish(f, k)
	return f, nil
}

// sweepGrid is the measured cells of a sweep by line and by value.
type sweepGrid struct {
	Sweep

	first  *sweep.Cell  // for the labels that all cells share
	values []sweepValue // in rising order, also those without a run
	others []string     // the values of the further quantities, also those without a run
	lines  []sweepLine
	tally  stats.Tally
	full   int // see FullRuns
}

// sweepLine is a lock, or with one lock a value of the further quantities. Its cells are by value, nil where no run
// finished. Where some runs were stuck and others not, cells has the working ones.
type sweepLine struct {
	name        string // in the CSV
	besides     string // see sweep.Cell
	words       string // in the figure
	ran         bool
	cells, real []*sweep.Cell
	look        draw.LineStyle
}

func newSweepGrid(all Sweep, k *sweepKind) (*sweepGrid, error) {
	s := &sweepGrid{Sweep: all, tally: all.Tally(), full: all.FullRuns()}
	t := all.GroupedFor(k.Metric)
	s.Totals = t.Only(func(c *sweep.Cell) bool { return c.Measured > 0 })
	if len(s.Cells) == 0 {
		return nil, errors.New("no run finished, so there is nothing to draw")
	}
	s.first, s.others = s.Cells[0], t.Distinct(func(c *sweep.Cell) string { return c.Besides })
	for _, c := range t.Cells {
		if v := (sweepValue{text: c.Value, number: c.Number}); !slices.Contains(s.values, v) {
			s.values = append(s.values, v)
		}
	}
	slices.SortStableFunc(s.values, func(a, b sweepValue) int { return cmp.Compare(a.number, b.number) })
	ofOneLock, colors := t.OneLock(), colorsOf(t.Locks())
	for _, c := range t.Cells {
		name, look := s.Label(c.Lock, c.Lock), curve(len(s.lines))
		words := name
		if look.Color = colors[c.Lock]; ofOneLock && c.Besides != "" {
			words = s.BesidesWords(c.Besides)
			look.Color = tint(colors[c.Lock], slices.Index(s.others, c.Besides), len(s.others))
		}
		k := slices.IndexFunc(s.lines, func(l sweepLine) bool { return l.name == name && l.besides == c.Besides })
		if k < 0 {
			k = len(s.lines)
			n := len(s.values)
			s.lines = append(s.lines, sweepLine{
				name: name, besides: c.Besides, words: words, look: look,
				cells: make([]*sweep.Cell, n), real: make([]*sweep.Cell, n),
			})
		}
		if s.lines[k].ran = s.lines[k].ran || c.Ran(); c.Measured == 0 || c.SetApart {
			continue
		}
		cells := s.lines[k].cells
		if c.Real {
			cells = s.lines[k].real
		}
		cells[slices.Index(s.values, sweepValue{text: c.Value, number: c.Number})] = c
	}
	return s, nil
}

// finish adds to the caption what is compared and under which load, and the other conditions to the method.
func (s *sweepGrid) finish(f *Figure, k *sweepKind) {
	inexact := s.Some(func(c *sweep.Cell) bool { return c.Waits.Rounded || c.Handoffs.Rounded })
	if inexact && (k.Quantile > 0 || k.Heaviest) {
		f.caption += roundedNote
	}
	f.heading, f.remarks = strings.Replace(f.title, ": "+s.first.Scenario, "", 1), wording.Sentences(f.caption, f.method)
	f.caption = wording.Sentences(f.caption, s.LabelsNote(), s.Load())
	if k.Name == sweep.Violated {
		delete(s.tally.Results, checker.Violated) // these are results of all properties, not of what the figure counts
		delete(s.tally.Results, checker.Unknown)
	}
	f.method = wording.Sentences(f.method, s.Method(), s.tally.String())
	f.warning = wording.Sentences(s.Warnings(k.Metric), f.warning)
	f.flaws = s.FlawWarning(k.Metric)
}

// subject names in a title what all cells have in common and no legend says.
func (s *sweepGrid) subject() string {
	switch {
	case s.OneLock():
		return s.first.Scenario + ", " + s.Label(s.first.Lock, s.first.Lock)
	case s.first.Besides == "":
		return s.first.Scenario
	}
	return s.first.Scenario + ", " + s.BesidesWords(s.first.Besides)
}

// pooledNote says how many runs the lines of a distribution rest on.
func (s *sweepGrid) pooledNote() string {
	note := " Each distribution is pooled over " + quantity.Plural(s.full, "run")
	for _, line := range s.measuredLines() {
		if runs := line.cells[0].Measured; runs < s.full {
			note += fmt.Sprintf(", that of %s over %d", line.words+line.cells[0].GroupWords(), runs)
		}
	}
	return note + "."
}

// pooledOver is the short form of pooledNote for print, with the value that a distribution is taken at.
func (s *sweepGrid) pooledOver() string {
	least := s.full
	for _, c := range s.Cells {
		least = min(least, c.Measured)
	}
	return fmt.Sprintf("At %s; each distribution is pooled over %s.", s.onlyValue(), wording.Counts(least, s.full, "run"))
}

func (s *sweepGrid) onlyValue() string {
	return s.QuantityLabel(s.first.Quantity) + " = " + s.first.ValueLabel()
}

// measuredLines are those that a plot about one value of the quantity can draw. Stuck runs that are set apart get a
// thinner line of their own.
func (s *sweepGrid) measuredLines() (all []sweepLine) {
	for _, line := range s.lines {
		c := line.cells[0]
		if c == nil {
			continue
		}
		all = append(all, line)
		if c.StuckGroup != nil {
			line.name, line.cells = line.name+" (stuck)", []*sweep.Cell{c.StuckGroup}
			line.look.Width /= 2
			all = append(all, line)
		}
	}
	return all
}

// at begins a plot about one value of the quantity, and returns the values of each line. The words that take
// returns follow the name of the line.
func (s *sweepGrid) at(title string, take func(*sweep.Cell) pooled) (*Figure, []pooled) {
	var all []pooled
	for _, line := range s.measuredLines() {
		d := take(line.cells[0])
		if words := sweep.FlawWords(line.cells[0].Flaws()); words != "" {
			d.words += " (" + words + ")"
		}
		d.name, d.words, d.look, d.runs = line.name, line.words+d.words, line.look, line.cells[0].Measured
		d.besides = line.besides
		all = append(all, d)
	}
	title = fmt.Sprintf("%s: %s, %s", title, s.subject(), s.onlyValue())
	return &Figure{title: title, caption: s.pooledNote(), note: s.pooledOver()}, all
}

const roundedNote = " Values are rounded by less than 0.1 %."
