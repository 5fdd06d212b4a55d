package chart

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/reports/chronicle"
	"github.com/picklock-dev/picklock/reports/spacetime"
	"github.com/picklock-dev/picklock/reports/stats"
	"github.com/picklock-dev/picklock/reports/story"
)

// Sample is a run that plots are drawn of.
type Sample struct {
	*measure.Run
	Result checker.Result // of all that the lock guarantees, the worst; empty = nobody has judged it
	// Violation is what the plot of holders is about; nil = the whole run.
	Violation *checker.Violation
	// Page supplies the trace for the plot of clocks. If it is nil, the readings in the history are used.
	Page *spacetime.Page
	// Story is the counterexample that the sequence diagram shows; nil = there is none.
	Story *story.Story
}

// plotKind is one kind of plot of runs.
type plotKind struct {
	name string
	draw func(samples []Sample) (*Figure, error)
}

// The kinds that are worth a look also where little happened: who held when, what led to a violation, and how
// long two held at once.
const (
	sequenceKind = "sequence"
	holdersKind  = "holders"
	overlapKind  = "overlap"
)

// plotKinds lists the kinds of plots in the order in which they are drawn.
var plotKinds = []plotKind{
	{holdersKind, ofOneRun(func(s Sample) (*Figure, error) { return HolderPlot(s.Timeline, s.Violation) })},
	{sequenceKind, ofOneRun(sequencePlot)},
	{"wait", waitPlot},
	{"handoff", handoffPlot},
	{"fairness", fairnessPlot},
	{"queue", overTime(queuePlot)},
	{"latency", overTime(latencyPlot)},
	{"outcomes", overTime(outcomePlot)},
	{clockKind, overTime(clockPlot)},
	{overlapKind, overlapPlot},
}

// PlotKinds names the kinds of plots that [DrawPlot] can draw.
func PlotKinds() []string {
	var names []string
	for _, k := range plotKinds {
		names = append(names, k.name)
	}
	return names
}

// DrawPlot draws one kind of plot of runs. An error says in one line why these runs do not support it. Kinds that
// compare locks put the runs of each implementation together; those that show what happened over time take one run.
func DrawPlot(kind string, samples ...Sample) (*Figure, error) {
	k := slices.IndexFunc(plotKinds, func(k plotKind) bool { return k.name == kind })
	if k < 0 {
		return nil, fmt.Errorf("%q is not a kind of plot: want one of %s", kind, strings.Join(PlotKinds(), ", "))
	}
	if len(samples) == 0 {
		return nil, fmt.Errorf("there is no run to draw")
	}
	served := slices.ContainsFunc(samples, func(s Sample) bool { return s.Header.ServerOnly })
	if served && kind != holdersKind {
		return nil, errors.New("only the server was recorded, not what its clients did")
	}
	f, err := plotKinds[k].draw(samples)
	if err != nil {
		return nil, err
	}
	if !served { // that was no run of picklock's
		f.tell(tallyOf(samples))
	}
	if kind == holdersKind || kind == clockKind { // the first has the warning, and the second shows no hold
		return f, nil
	}
	var runs []*timeline.Timeline
	for _, s := range samples {
		runs = append(runs, s.Timeline)
	}
	return f.WithWarning(stoppedHoldersWarning(runs...)), nil
}

// tell adds to the caption which runs are shown.
func (f *Figure) tell(t stats.Tally) {
	caption := f.caption
	f.caption, f.onScreen = strings.TrimSpace(caption+" "+t.Counts()+"."), " Configuration "+t.Configuration+"."
	if t.Runs == 1 { // a reader needs no count of one run, and cannot use its seed
		f.caption, f.onScreen = caption, " "+t.String()
	}
	if f.printed != nil {
		f.printed.tell(t)
	}
}

// ofOneRun makes a kind of plot of what draws one run.
func ofOneRun(draw func(Sample) (*Figure, error)) func([]Sample) (*Figure, error) {
	return func(samples []Sample) (*Figure, error) {
		if len(samples) != 1 {
			return nil, fmt.Errorf("it shows one run over time, and these are %d: name one", len(samples))
		}
		return draw(samples[0])
	}
}

// overTime adds the faults of a run to what draws it over time.
func overTime(draw func(Sample) (*Figure, error)) func([]Sample) (*Figure, error) {
	return ofOneRun(func(s Sample) (*Figure, error) {
		f, err := draw(s)
		if err == nil {
			f.addFaults(faultsOf(s.Timeline))
		}
		return f, err
	})
}

func tallyOf(samples []Sample) stats.Tally {
	t := stats.Tally{Runs: len(samples), Results: map[checker.Result]int{}}
	var parts []string
	for _, s := range samples {
		if chronicle.Shrunk(&s.Header) {
			t.Shrunk++
		} else {
			t.Seeds.Add(s.Header.Seed, s.Header.Seed)
		}
		t.Results[s.Result]++
		h := &s.Header
		parts = append(parts, h.Scenario, h.Implementation, h.Transport, h.Lock, h.Lease.String())
	}
	t.Configuration = stats.Fingerprint(parts)
	return t
}

// group is the runs of one implementation.
type group struct {
	name    string
	samples []Sample
}

// groups puts runs together by implementation, in order of appearance. Runs of several scenarios are told apart by it.
func groups(samples []Sample) []group {
	several := slices.ContainsFunc(samples, func(s Sample) bool { return s.Header.Scenario != samples[0].Header.Scenario })
	var all []group
	for _, s := range samples {
		name := s.Header.Implementation
		if name == "" {
			name = "unnamed"
		}
		if several {
			name += ", " + s.Header.Scenario
		}
		k := slices.IndexFunc(all, func(g group) bool { return g.name == name })
		if k < 0 {
			k = len(all)
			all = append(all, group{name: name})
		}
		all[k].samples = append(all[k].samples, s)
	}
	return all
}

// pooled is the values of one lock over all of its runs.
type pooled struct {
	name string
	*stats.Histogram

	unfinished *stats.Histogram // waits that had not ended
	runs       int
	factors    stats.Factors
	words      string // its name in a figure
	look       draw.LineStyle
	besides    string // the further quantities of a sweep; see sweep.Cell
}

// pool puts together what measures take of the runs of each lock, with intervals for the given percentiles.
func pool(samples []Sample, take func(*measure.Run) measure.Distribution, percentiles ...int) []pooled {
	var all []pooled
	var names []string
	for _, g := range groups(samples) {
		values := &stats.Histogram{Exact: true}
		for _, s := range g.samples {
			values.AddAll(take(s.Run))
		}
		d := pooled{
			name: g.name, Histogram: values, unfinished: &stats.Histogram{}, runs: len(g.samples), words: g.name,
			look: curve(len(all)),
		}
		if len(percentiles) > 0 {
			d.factors = factorsOf(g.samples, take, percentiles)
		}
		all, names = append(all, d), append(names, g.name)
	}
	colors := colorsOf(names)
	for i := range all {
		all[i].look.Color = colors[names[i]]
	}
	return all
}

func total(all []pooled) (n int) {
	for _, d := range all {
		n += d.N
	}
	return n
}

// seriesTitle names what runs have in common.
func seriesTitle(what string, samples []Sample) string {
	common := samples[0].Header
	if len(samples) == 1 {
		return what + ofRun(&common)
	}
	for _, s := range samples[1:] {
		if s.Header.Scenario != common.Scenario {
			common.Scenario = ""
		}
		if s.Header.Implementation != common.Implementation {
			common.Implementation = ""
		}
	}
	parts := []string{fmt.Sprintf("%d runs", len(samples))}
	for _, part := range []string{common.Implementation, common.Scenario} {
		if part != "" {
			parts = append([]string{part}, parts...)
		}
	}
	return what + ": " + strings.Join(parts, ", ")
}

// distributionRows are pooled values as a table, times in seconds.
func distributionRows(column string, all []pooled, render func(int64) string) [][]string {
	rows := [][]string{{"implementation", column, "count", "share"}}
	for _, d := range all {
		seen := 0
		for v, n := range d.Counts {
			seen += n
			rows = append(rows, []string{
				d.name, render(v), strconv.Itoa(n),
				strconv.FormatFloat(float64(seen)/float64(d.N), 'f', 6, 64),
			})
		}
	}
	return rows
}
