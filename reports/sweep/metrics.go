package sweep

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/reports/stats"
)

// Metric is what one kind of figure measures. It has the name of that figure.
type Metric struct {
	Name   string
	Column string // of the CSV
	// quantile, in thousandths, makes a point of the waits of all seeds.
	Quantile int
	// WhyNone says why there is no figure if all points are zero; "" = there is one.
	WhyNone string
	// Heaviest says that it is taken only at the value of the quantity with the heaviest load.
	Heaviest bool

	// ofRun is the value of one run; its mean over the runs that have one makes a point.
	ofRun func(*measure.Summary) (value float64, known bool)
	// subjects says what it applies to.
	subjects subjects
	// simulated says that it is not measured on a real server.
	simulated bool
	// ofViolations says that violations are what it shows, so no point is marked for having one.
	ofViolations bool
}

// subjects says whether a figure is one of grants and waits, of leader loops, which have neither, or of both.
type subjects int

const (
	locksAndJobs subjects = iota
	loopsOnly
	anySubject
)

// refusal says why a figure does not apply to a subject; "" if it does.
func (s subjects) refusal(isLoop bool) string {
	switch {
	case s == locksAndJobs && isLoop:
		return "a leader loop has no grants and no waits"
	case s == loopsOnly && !isLoop:
		return "it is for leader loops"
	}
	return ""
}

// The names of metrics. Stored sweeps have them as keys.
const (
	Leaderless  = "leaderless"
	DutyGap     = "duty-gap"
	MeanWait    = "wait-mean"
	ReaderWait  = "wait-readers"
	WriterWait  = "wait-writers"
	Throughput  = "throughput"
	Requests    = "requests"
	Utilization = "utilization"
	Violated    = "violated"
	Overlap     = "overlap"
	Holders     = "holders"
	Jain        = "jain"
	Overtakes   = "overtakes"
)

var metrics = []Metric{
	{
		Name: Throughput, Column: "grants_per_s",
		ofRun: func(m *measure.Summary) (float64, bool) { return throughput(m), m.Span > 0 },
	},
	{Name: "wait", Column: "wait_s", Quantile: 500},
	{Name: "wait-p99", Column: "wait_s", Quantile: 990},
	{Name: "wait-throughput", Quantile: 500},
	{Name: "wait-p99-throughput", Quantile: 990},
	{Name: "wait-cdf", Heaviest: true, simulated: true},
	{Name: "wait-tail", Heaviest: true, simulated: true},
	{Name: "handoff", Heaviest: true, simulated: true},
	{
		Name: Requests, Column: "requests_per_grant",
		ofRun: func(m *measure.Summary) (float64, bool) {
			return float64(m.Requests) / float64(max(m.Handed, 1)), m.Handed > 0 && m.Requests > 0
		},
	},
	{
		Name: Utilization, Column: "utilization", simulated: true, subjects: anySubject,
		WhyNone: "requests take no server time; see --profile",
		ofRun:   func(m *measure.Summary) (float64, bool) { return float64(m.Busy) / float64(max(m.Span, 1)), m.Span > 0 },
	},
	{
		Name: "wake-ups", Column: "wake_ups_per_grant", simulated: true, WhyNone: "the server notified no waiter",
		ofRun: func(m *measure.Summary) (float64, bool) {
			return float64(m.WakeUps) / float64(max(m.Handed, 1)), m.Handed > 0
		},
	},
	{Name: Violated, Column: "share_of_runs", simulated: true, ofViolations: true, subjects: anySubject},
	{
		Name: Overlap, Column: "longest_overlap_s", simulated: true, ofViolations: true,
		WhyNone: "no overlap was measured",
		ofRun: func(m *measure.Summary) (float64, bool) {
			return time.Duration(m.Overlaps.Quantile(1000)).Seconds(), len(m.Overlaps) > 0
		},
	},
	{
		Name: Holders, Column: "most_holders", simulated: true, ofViolations: true, WhyNone: "no overlap was measured",
		ofRun: func(m *measure.Summary) (float64, bool) { return float64(m.MostHolders), m.MostHolders > 0 },
	},
	{
		Name: Jain, Column: "jain_grants", simulated: true,
		ofRun: func(m *measure.Summary) (float64, bool) { return float64(m.JainGrants) / stats.JainScale, m.Got > 0 },
	},
	{
		Name: Overtakes, Column: "most_overtakes", simulated: true,
		ofRun: func(m *measure.Summary) (float64, bool) {
			return float64(m.Overtakes.Quantile(1000)), len(m.Overtakes) > 0
		},
	},
	meanOfWaits(MeanWait, "", allWaits),
	meanOfWaits(ReaderWait, "it needs the waits of readers", readers),
	meanOfWaits(WriterWait, "it needs the waits of readers and writers", writers),
	{
		Name: Leaderless, Column: "longest_leaderless_s", simulated: true, subjects: loopsOnly,
		WhyNone: "no leader ended or was replaced",
		ofRun: func(m *measure.Summary) (float64, bool) {
			return time.Duration(m.Loop.Leaderless.Quantile(1000)).Seconds(), len(m.Loop.Leaderless) > 0
		},
	},
	{
		Name: DutyGap, Column: "longest_duty_gap_s", simulated: true, subjects: loopsOnly, WhyNone: "no duty was done",
		ofRun: func(m *measure.Summary) (float64, bool) { return m.Loop.LongestGap.Seconds(), m.Loop.LongestGap >= 0 },
	},
}

func meanOfWaits(name, none string, of func(*measure.Summary) *measure.Waiting) Metric {
	return Metric{
		Name: name, Column: "wait_s", WhyNone: none,
		ofRun: func(m *measure.Summary) (float64, bool) {
			mean, known := of(m).Mean()
			return mean.Seconds(), known
		},
	}
}

func allWaits(m *measure.Summary) *measure.Waiting {
	return &measure.Waiting{Granted: m.Waits, Unfinished: m.Unfinished}
}

func readers(m *measure.Summary) *measure.Waiting { return m.Readers }
func writers(m *measure.Summary) *measure.Waiting { return m.Writers }

// MetricNames lists the metrics in the order in which they are drawn.
func MetricNames() []string {
	var names []string
	for i := range metrics {
		names = append(names, metrics[i].Name)
	}
	return names
}

// MetricNamed returns the metric with one of MetricNames. It panics for any other name.
func MetricNamed(name string) *Metric { return &metrics[slices.Index(MetricNames(), name)] }

// Point is the value of the metric in a cell, as figures and tables show it.
func (k *Metric) Point(c *Cell) (e stats.Estimate, known bool) {
	if k.Quantile == 0 {
		return c.figure(k.Name).Estimate(), c.figure(k.Name).N > 0
	}
	ns, atLeast := c.waitQuantile(k.Quantile)
	e = stats.Exactly(stats.AxisSeconds(ns), c.Measured)
	ofRuns := c.Figures[percentileKey(k.Quantile)]
	e.Least, e.Greatest, e.NoRange = ofRuns.Least, ofRuns.Greatest, ofRuns.N == 0
	if e.AtLeast = atLeast; !atLeast {
		factor := max(c.WaitFactor(k.Quantile), 1)
		e.Low, e.High = e.Value/factor, e.Value*factor
	}
	return e, c.HasWaits()
}

// showsRate reports whether one of the axes of its figure has a quantity per time.
func (k *Metric) showsRate() bool {
	return strings.HasSuffix(k.Name, Throughput) || k.Name == Utilization
}

// ShareShowing estimates the share of a cell's decided runs that show something.
func ShareShowing(find string) func(*Cell) (stats.Estimate, bool) {
	return func(c *Cell) (stats.Estimate, bool) {
		runs := c.decided(find)
		if runs == 0 {
			return stats.Estimate{}, false
		}
		e := stats.Exactly(float64(c.FoundBy[find])/float64(runs), runs)
		e.Low, e.High = stats.Wilson(c.FoundBy[find], runs)
		e.Least, e.Greatest = e.Low, e.High
		return e, true
	}
}

// CellsFor returns the cells that the figure of a metric shows, or says why it does not apply to them.
func (t *Totals) CellsFor(k *Metric) (*Totals, error) {
	if k.simulated {
		t = t.Only(func(c *Cell) bool { return !c.Real })
	}
	measured := t.Only(func(c *Cell) bool { return c.Measured > 0 })
	if len(measured.Cells) == 0 {
		return t, nil
	}
	if !measured.Some(func(c *Cell) bool { return k.subjects.refusal(c.Loop) == "" }) {
		return nil, errors.New(k.subjects.refusal(measured.Cells[0].Loop))
	}
	hasValue := measured.Some(func(c *Cell) bool { return c.Figures[k.Name].N > 0 })
	switch whyMissing := measured.whyMissing(k.Name); {
	case whyMissing != "":
		return nil, errors.New(whyMissing)
	case k.WhyNone != "" && !hasValue:
		return nil, errors.New(k.WhyNone)
	case !k.Heaviest:
		return t, nil
	}
	ran, byNumber := t.Only((*Cell).Ran).Cells, func(a, b *Cell) int { return cmp.Compare(a.Number, b.Number) }
	heaviest := slices.MaxFunc(ran, byNumber)
	if slices.Contains([]string{"think", "permits", "readers"}, heaviest.Quantity) {
		heaviest = slices.MinFunc(ran, byNumber)
	}
	return t.Only(func(c *Cell) bool { return c.Value == heaviest.Value }), nil
}

// IsForOtherSubjects reports whether a metric is about leader loops, grants or readers, and the sweep has none.
func (t *Totals) IsForOtherSubjects(name string) bool {
	measured := t.Only(func(c *Cell) bool { return c.Measured > 0 })
	applies := func(c *Cell) bool { return MetricNamed(name).subjects.refusal(c.Loop) == "" }
	if name == ReaderWait || name == WriterWait {
		applies = func(c *Cell) bool { return c.Figures[ReaderWait].N > 0 }
	}
	return len(measured.Cells) > 0 && !measured.Some(applies)
}

// percentileKey names among a cell's Figures the percentile of the waits of single runs.
func percentileKey(thousandths int) string { return "wait-p" + strconv.Itoa(thousandths/10) }

// WaitFactor gives the interval of a percentile of the wait; 0 if it has none. See stats.Factors.
func (c *Cell) WaitFactor(thousandths int) float64 { return c.WaitFactors[thousandths] }

// waitQuantile is the percentile of all waits of the cell.
func (c *Cell) waitQuantile(thousandths int) (ns int64, atLeast bool) {
	return stats.Percentile(&c.Waits, &c.Unfinished, thousandths)
}

// Values lists the values of all points.
func (t *Totals) Values(of func(*Cell) (stats.Estimate, bool)) (values []float64) {
	for _, c := range t.Cells {
		if e, known := of(c); known {
			values = append(values, e.Value)
		}
	}
	return values
}
