package chart

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// sweepKind is one kind of plot of a sweep, usually a line for each lock against the quantity that was varied.
type sweepKind struct {
	name   string
	title  string
	y      axis   // without high it reaches from 0 to the greatest value; a logarithmic one from the least
	column string // of the CSV
	note   string // of the caption
	// ofRun is what is drawn of a run; its mean over the runs that have one makes a point.
	ofRun func(*measure.Summary) (value float64, known bool)
	// quantile, in thousandths, makes a point of the waits of all seeds instead.
	quantile int
	// draw replaces the lines against the quantity.
	draw func(s *sweep, k *sweepKind) (*Figure, error)
	// none says why there is no plot if all points are zero; "" = there is one.
	none string
	// having is what a run needs in order to have a value, where many runs lack it.
	having string
	// heaviest says that it shows the value of the quantity with the heaviest load alone.
	heaviest bool
	// subjects says what it applies to.
	subjects subjects
	// share says that its values lie between 0 and 1 whatever the load.
	share bool
	// simulated says that it is not measured on a real server.
	simulated bool
	// ofViolations says that violations are what it shows, so it marks no point for having one.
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

const (
	leaderlessKind  = "leaderless"
	dutyGapKind     = "duty-gap"
	meanWaitKind    = "wait-mean"
	readersKind     = "wait-readers"
	writersKind     = "wait-writers"
	throughputKind  = "throughput"
	requestsKind    = "requests"
	utilizationKind = "utilization"
	violatedKind    = "violated"
	jainKind        = "jain"
	overtakesKind   = "overtakes"
)

const anOverlap = "an overlap"

func waitAxis(name string) axis {
	return axis{label: name, ticks: logarithmicTicks(durationLabel), logarithmic: true}
}

var medianAxis, tailAxis = waitAxis("median wait"), waitAxis("99th percentile of wait")

// meanWait is a kind of plot of the mean of some waits.
func meanWait(name, whose, none string, of func(*measure.Summary) *measure.Waiting) sweepKind {
	return sweepKind{
		name: name, title: "Mean wait" + whose, y: waitAxis("mean wait" + whose), column: "wait_s", none: none,
		note: "An unfinished wait counts for as long as it lasted (Kaplan-Meier estimate), so a run's mean is too low if " +
			"its longest wait is unfinished. ",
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

var sweepKinds = []sweepKind{
	{
		name: throughputKind, title: "Throughput", y: axis{label: "grants per second", ticks: decimals},
		column: "grants_per_s", ofRun: func(m *measure.Summary) (float64, bool) { return throughput(m), m.Span > 0 },
	},
	{name: "wait", title: "Median wait", y: medianAxis, column: "wait_s", quantile: 500, draw: medianWait},
	{name: "wait-p99", title: "99th percentile of the wait", y: tailAxis, column: "wait_s", quantile: 990},
	{
		name: "wait-throughput", title: "Median wait against throughput", y: medianAxis, quantile: 500,
		draw: againstThroughput,
	},
	{
		name: "wait-p99-throughput", title: "99th percentile of the wait against throughput", y: tailAxis,
		quantile: 990, draw: againstThroughput,
	},
	{name: "wait-cdf", heaviest: true, simulated: true, draw: waitDistribution},
	{name: "handoff", heaviest: true, simulated: true, draw: handoffDistribution},
	{
		name: requestsKind, title: "Server requests per grant", column: "requests_per_grant",
		y: axis{label: "requests per grant", logarithmic: true, ticks: logarithmicTicks(countLabel)},
		ofRun: func(m *measure.Summary) (float64, bool) {
			return float64(m.Requests) / float64(max(m.Handed, 1)), m.Handed > 0 && m.Requests > 0
		},
	},
	{
		name: utilizationKind, title: "Server utilization", column: "utilization",
		y:    axis{label: "server utilization", high: 1, ticks: percentTicks{}, shrinks: true, percent: true},
		note: "The share of the time in which the busiest server worked. ", simulated: true, subjects: anySubject,
		none:  "requests take no server time; see --profile",
		ofRun: func(m *measure.Summary) (float64, bool) { return float64(m.Busy) / float64(max(m.Span, 1)), m.Span > 0 },
	},
	{
		name: "wake-ups", title: "Notifications per grant", column: "wake_ups_per_grant", simulated: true,
		y: axis{label: "notifications per grant", ticks: decimals}, none: "the server notified no waiter",
		note: "Watch events, messages to subscribers and ended blocking commands; one waiter can get several. ",
		ofRun: func(m *measure.Summary) (float64, bool) {
			return float64(m.WakeUps) / float64(max(m.Handed, 1)), m.Handed > 0
		},
	},
	{
		name: violatedKind, column: "share_of_runs", share: true, simulated: true, ofViolations: true, draw: violatedShare,
		subjects: anySubject,
	},
	{
		name: overlapKind, title: "Duration of overlaps", column: "longest_overlap_s", simulated: true, ofViolations: true,
		y:    axis{label: "longest overlap", ticks: logarithmicTicks(durationLabel), logarithmic: true},
		note: "The longest overlap of each run that has one, even in a warm-up. ",
		none: "no overlap was measured", having: anOverlap,
		ofRun: func(m *measure.Summary) (float64, bool) {
			return time.Duration(m.Overlaps.Quantile(1000)).Seconds(), len(m.Overlaps) > 0
		},
	},
	{
		name: holdersKind, title: "Simultaneous holders", column: "most_holders", simulated: true, ofViolations: true,
		y:    axis{label: "most holders at once", ticks: wholeNumbers},
		note: "The most holders at once in each run that has an overlap, even in a warm-up. ",
		none: "no overlap was measured", having: anOverlap,
		ofRun: func(m *measure.Summary) (float64, bool) { return float64(m.MostHolders), m.MostHolders > 0 },
	},
	{
		name: jainKind, title: "Fairness", y: axis{label: "Jain's fairness index", high: 1, ticks: decimals},
		column: "jain_grants", share: true, simulated: true,
		note:  "Over grants per client: 1 means equal shares, 1/n that one of n clients got every grant. ",
		ofRun: func(m *measure.Summary) (float64, bool) { return float64(m.JainGrants) / million, m.Got > 0 },
	},
	{
		name: overtakesKind, title: "Most overtakes of a waiter",
		y:      axis{label: "most overtakes of one waiter", ticks: wholeNumbers},
		column: "most_overtakes", simulated: true,
		note: "The largest number of later requests that were granted during one wait. ",
		ofRun: func(m *measure.Summary) (float64, bool) {
			return float64(m.Overtakes.Quantile(1000)), len(m.Overtakes) > 0
		},
	},
	meanWait(meanWaitKind, "", "", allWaits),
	meanWait(readersKind, " of readers", "it needs the waits of readers", readers),
	meanWait(writersKind, " of writers", "it needs the waits of readers and writers", writers),
	{
		name: leaderlessKind, title: "Time without a leader", column: "longest_leaderless_s", simulated: true,
		y: waitAxis("time without a leader"), subjects: loopsOnly,
		none: "no leader ended or was replaced", having: "the end of a leader",
		note: "The longest of each run, from a leader's crash or return, or else from its last duty, to the next duty " +
			"or the end of the run. ",
		ofRun: func(m *measure.Summary) (float64, bool) {
			return time.Duration(m.Loop.Leaderless.Quantile(1000)).Seconds(), len(m.Loop.Leaderless) > 0
		},
	},
	{
		name: dutyGapKind, title: "Longest gap between duties", column: "longest_duty_gap_s", simulated: true,
		y: waitAxis("time without a duty"), subjects: loopsOnly, none: "no duty was done", having: "a duty",
		note:  "The longest of each run. It includes an outage after which the same leader goes on. ",
		ofRun: func(m *measure.Summary) (float64, bool) { return m.Loop.LongestGap.Seconds(), m.Loop.LongestGap >= 0 },
	},
}

// point is what the kind draws of a cell. Tables show the same.
func (k *sweepKind) point(c *sweepCell) (e estimate, known bool) {
	if k.quantile == 0 {
		return c.figure(k.name).estimate(), c.figure(k.name).N > 0
	}
	ns, atLeast := c.waitQuantile(k.quantile)
	e = exactly(onAxis(ns), c.Measured)
	ofRuns := c.Figures[percentileKey(k.quantile)]
	e.least, e.greatest, e.noRange = ofRuns.Least, ofRuns.Greatest, ofRuns.N == 0
	if e.atLeast = atLeast; !atLeast {
		factor := max(c.waitFactor(k.quantile), 1)
		e.low, e.high = e.value/factor, e.value*factor
	}
	return e, c.hasWaits()
}

// showsRate reports whether one of the kind's axes has a quantity per time.
func (k *sweepKind) showsRate() bool {
	return strings.HasSuffix(k.name, throughputKind) || k.name == utilizationKind
}

func (k *sweepKind) valueText(value float64) string {
	switch {
	case k.quantile > 0:
		return durationLabel(rounded(value, 2))
	case k.y.percent:
		return shareText(value)
	}
	return threeDigits(value)
}

// SweepKinds names the kinds of plots that [SweepTotals.Draw] can draw.
func SweepKinds() []string {
	var names []string
	for i := range sweepKinds {
		names = append(names, sweepKinds[i].name)
	}
	return names
}

func kindNamed(name string) *sweepKind { return &sweepKinds[slices.Index(SweepKinds(), name)] }

// Draw draws one kind of plot of a sweep: a line for each lock against the quantity that was varied, over all seeds.
// An error says in one line why these runs do not support it.
func (t *SweepTotals) Draw(kind string) (*Figure, error) {
	i := slices.Index(SweepKinds(), kind)
	if i < 0 {
		return nil, fmt.Errorf("%q is not a kind of sweep plot: want one of %s", kind, strings.Join(SweepKinds(), ", "))
	}
	k := &sweepKinds[i]
	if k.simulated {
		t = t.only(func(c *sweepCell) bool { return !c.Real })
	}
	t, err := t.fitFor(k)
	if err != nil {
		return nil, err
	}
	s, err := newSweep(t, k)
	if err != nil {
		return nil, err
	}
	if check := checkOf(kind); check != rateCheck && len(s.only(check.fails).cells) == len(s.cells) {
		return nil, errors.New(s.whyLeftOut(check))
	}
	draw := k.draw
	if draw == nil {
		draw = againstQuantity
	}
	f, err := draw(s, k)
	if err != nil {
		return nil, err
	}
	s.finish(f, k)
	return f, nil
}

// fitFor returns the cells that a kind draws, or says why it does not apply to them.
func (t *SweepTotals) fitFor(k *sweepKind) (*SweepTotals, error) {
	measured := t.only(func(c *sweepCell) bool { return c.Measured > 0 })
	if len(measured.cells) == 0 {
		return t, nil
	}
	if !measured.some(func(c *sweepCell) bool { return k.subjects.refusal(c.Loop) == "" }) {
		return nil, errors.New(k.subjects.refusal(measured.cells[0].Loop))
	}
	hasValue := measured.some(func(c *sweepCell) bool { return c.Figures[k.name].N > 0 })
	switch whyMissing := measured.whyMissing(k.name); {
	case whyMissing != "":
		return nil, errors.New(whyMissing)
	case k.none != "" && !hasValue:
		return nil, errors.New(k.none)
	case !k.heaviest:
		return t, nil
	}
	ran, byNumber := t.only((*sweepCell).ran).cells, func(a, b *sweepCell) int { return cmp.Compare(a.Number, b.Number) }
	heaviest := slices.MaxFunc(ran, byNumber)
	if slices.Contains([]string{"think", "permits", "readers"}, heaviest.Quantity) {
		heaviest = slices.MinFunc(ran, byNumber)
	}
	return t.only(func(c *sweepCell) bool { return c.Value == heaviest.Value }), nil
}

// sweep is the measured cells of a sweep by line and by value.
type sweep struct {
	*SweepTotals

	first  *sweepCell   // for the labels that all cells share
	values []sweepValue // in rising order, also those without a run
	others []string     // the values of the further quantities, also those without a run
	lines  []sweepLine
	tally  tally
	full   int // see fullRuns
}

// sweepLine is a lock, or with one lock a value of the further quantities. Its cells are by value, nil where no run
// finished. Where some runs were stuck and others not, cells has the working ones.
type sweepLine struct {
	name        string // in the CSV
	words       string // in the figure
	ran         bool
	cells, real []*sweepCell
	look        draw.LineStyle
}

func newSweep(t *SweepTotals, k *sweepKind) (*sweep, error) {
	s := &sweep{tally: t.tally(), full: t.fullRuns()}
	if !k.ofViolations { // a share of runs is one of all runs
		t = t.apart()
	}
	s.SweepTotals = t.only(func(c *sweepCell) bool { return c.Measured > 0 })
	if len(s.cells) == 0 {
		return nil, errors.New("no run finished, so there is nothing to draw")
	}
	s.first, s.others = s.cells[0], t.distinct(func(c *sweepCell) string { return c.Besides })
	for _, c := range t.cells {
		if v := (sweepValue{text: c.Value, number: c.Number}); !slices.Contains(s.values, v) {
			s.values = append(s.values, v)
		}
	}
	slices.SortStableFunc(s.values, func(a, b sweepValue) int { return cmp.Compare(a.number, b.number) })
	ofOneLock, colors := t.oneLock(), colorsOf(t.locks())
	for _, c := range t.cells {
		name, look := s.label(c.Lock, c.Lock), curve(len(s.lines))
		words := name
		if look.Color = colors[c.Lock]; ofOneLock && c.Besides != "" {
			name, words = s.besidesLabel(c.Besides), s.besidesWords(c.Besides)
			look.Color = tint(colors[c.Lock], slices.Index(s.others, c.Besides), len(s.others))
		}
		k := slices.IndexFunc(s.lines, func(l sweepLine) bool { return l.name == name })
		if k < 0 {
			k = len(s.lines)
			n := len(s.values)
			s.lines = append(s.lines, sweepLine{name, words, false, make([]*sweepCell, n), make([]*sweepCell, n), look})
		}
		if s.lines[k].ran = s.lines[k].ran || c.ran(); c.Measured == 0 || c.setApart {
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

// tally counts the simulated runs.
func (t *SweepTotals) tally() tally {
	all := tally{results: map[checker.Result]int{}}
	var parts []string
	for _, c := range t.only(func(c *sweepCell) bool { return !c.Real && c.ran() }).cells {
		if w := c.Workload; w != nil { // a sweep that was saved without faults keeps its fingerprint
			parts = append(parts, fmt.Sprintf("{%v %v %v %v}", w.Work, w.Think, w.Writes, w.Options))
			parts = append(parts, w.Faults...)
		}
		for _, seeds := range c.Seeds {
			all.seeds.add(seeds.first, seeds.last)
		}
		parts = append(parts, c.Scenario, c.Lock, c.Quantity+"="+c.Value, c.Timing, cmp.Or(c.Profile, c.Scenario))
		all.runs, all.failed = all.runs+c.Runs, all.failed+c.Runs-c.Measured
		for result, n := range c.Results { // order-free: sums
			all.results[result] += n
		}
	}
	all.configuration = fingerprint(parts)
	return all
}

// finish adds to the caption how the runs were measured, and under which assumptions.
func (s *sweep) finish(f *Figure, k *sweepKind) {
	inexact := s.some(func(c *sweepCell) bool { return c.Waits.rounded || c.Handoffs.rounded })
	if inexact && (k.quantile > 0 || k.heaviest) {
		f.caption += roundedNote
	}
	f.heading, f.remarks = strings.Replace(f.title, ": "+s.first.Scenario, "", 1), f.caption
	f.caption += " " + s.conditions()
	ofShares := ""
	if k.name == violatedKind {
		ofShares = s.shareWarnings()
		delete(s.tally.results, checker.Violated) // these are results of all properties, not of what the figure counts
		delete(s.tally.results, checker.Unknown)
	}
	f.tell(s.tally)
	f.warning = sentences(s.missingRuns(), s.missedFaults(), ofShares, s.starvation(checkOf(k.name)),
		s.shortWindows(checkOf(k.name)), s.caveats(k.name), s.leniencyWarning(), s.packetLossWarning(), f.warning)
	f.flaws = s.flawWarning(k)
}

// subject names in a title what all cells have in common and no legend says.
func (s *sweep) subject() string {
	switch {
	case s.first.Besides == "":
		return s.first.Scenario
	case s.oneLock():
		return s.first.Scenario + ", " + s.label(s.first.Lock, s.first.Lock)
	}
	return s.first.Scenario + ", " + s.besidesWords(s.first.Besides)
}

// pooledNote says how many runs the lines of a distribution rest on.
func (s *sweep) pooledNote() string {
	note := " Each distribution is pooled over " + quantity.Plural(s.full, "run")
	for _, line := range s.measuredLines() {
		if runs := line.cells[0].Measured; runs < s.full {
			note += fmt.Sprintf(", that of %s over %d", line.words+line.cells[0].groupWords(), runs)
		}
	}
	return note + "."
}

// pooledOver is the short form of pooledNote for print, with the value that a distribution is taken at.
func (s *sweep) pooledOver() string {
	least := s.full
	for _, c := range s.cells {
		least = min(least, c.Measured)
	}
	return fmt.Sprintf("At %s; each distribution is pooled over %s.", s.onlyValue(), countsWords(least, s.full, "run"))
}

func (s *sweep) onlyValue() string {
	return s.quantityLabel(s.first.Quantity) + " = " + s.first.valueLabel()
}

// measuredLines are those that a plot about one value of the quantity can draw. Stuck runs that are set apart get a
// thinner line of their own.
func (s *sweep) measuredLines() (all []sweepLine) {
	for _, line := range s.lines {
		c := line.cells[0]
		if c == nil {
			continue
		}
		all = append(all, line)
		if c.stuckGroup != nil {
			line.name, line.cells = line.name+" (stuck)", []*sweepCell{c.stuckGroup}
			line.look.Width /= 2
			all = append(all, line)
		}
	}
	return all
}

// at begins a plot about one value of the quantity, and returns the values of each line. The words that take
// returns follow the name of the line.
func (s *sweep) at(title string, take func(*sweepCell) pooled) (*Figure, []pooled) {
	var all []pooled
	for _, line := range s.measuredLines() {
		d := take(line.cells[0])
		if words := flawWords(line.cells[0].flaws()); words != "" {
			d.words += " (" + words + ")"
		}
		d.name, d.words, d.look, d.runs = line.name, line.words+d.words, line.look, line.cells[0].Measured
		all = append(all, d)
	}
	title = fmt.Sprintf("%s: %s, %s", title, s.subject(), s.onlyValue())
	return &Figure{title: title, caption: s.pooledNote(), note: s.pooledOver()}, all
}
