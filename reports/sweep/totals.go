package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/reports/stats"
)

// Totals has the results of a sweep, with a cell for each lock at each combination of values. It comes from an
// Accumulator or from Read.
type Totals struct {
	Cells []*Cell
	// Labels replaces names in tables and figures; see ParseLabels.
	Labels map[string]string
	// Predictions are those that Predict has added.
	Predictions []prediction
	// Axis is nil unless SetAxis has set it.
	Axis   *Axis
	Origin Origin

	failed *measure.SweepRun // the first
	whole  *Totals           // the sweep that these cells were taken from; nil = they are all of it
}

// Origin is what a reader needs to run a sweep again. It is empty if a stored sweep lacks it.
type Origin struct {
	Version string // of picklock
	Command string
}

// Cell has the totals of the runs of one lock with one combination of values.
type Cell struct {
	Scenario string
	Lock     string
	Quantity string
	Value    string
	Number   int64
	Besides  string
	Find     string
	Profile  string
	// Timing is the lease, and the least and the greatest latency.
	Timing    string
	Clients   int
	Steady    bool
	Real      bool
	Saturated bool

	BusyProfile bool
	RoundTrip   time.Duration
	Workload    *measure.Workload

	// Planned is how many runs the cell was to have; 0 = that was not recorded. Then implied is how many the other cells
	// show that it was to have.
	Planned int
	implied int

	Seeds    stats.SeedSet
	Results  map[checker.Result]int
	Shown    map[string]int // runs by property or mechanism
	Runs     int
	Measured int
	Found    int
	FoundBy  map[string]int // by the words of Find
	Unknown  int            // runs for which the checker gave up, and the Unexplained

	Got      int
	Requests int
	Handed   int
	Span     time.Duration
	Busy     time.Duration
	Jain     int64

	// EndsAtLastHold says that the spans leave out the waits after the last hold.
	EndsAtLastHold bool
	// Loop says that the subject is a leader loop.
	Loop bool

	// Window has the fewest rounds of a run, and the means for Little's law. It is nil for whole runs, and if it
	// was not recorded.
	Window *measure.Window

	Waits      stats.Histogram
	Unfinished stats.Histogram
	Handoffs   stats.Histogram
	Figures    map[string]stats.Spread // by metric

	// The factors are nil if the cell was read from a file without intervals.
	WaitFactors    stats.Factors
	HandoffFactors stats.Factors

	// MissedFaults counts the runs in which a fault was not injected; see measure.SweepRun.
	MissedFaults map[string]int
	// Unchecked counts, by the words of Find, the runs that did not look for it.
	Unchecked map[string]int

	// Undecided and Unexercised count runs in the same way; see measure.SweepRun.
	Undecided   map[string]int
	Unexercised map[string]int
	// Unexplained counts the runs among Unknown that may only have left mutual exclusion unexercised.
	Unexplained int

	// Caveats say what a stored sweep did not record.
	Caveats []Caveat

	// GateView says that overlaps were excused, as in a CI check.
	GateView bool
	// TableResults is that of the runs.
	TableResults bool
	// Starved is the most clients of one run that waited throughout it.
	Starved int

	// StuckRuns counts the runs in which the lock was stuck. StuckUncounted says that there were some, and their
	// number is not known.
	StuckRuns      int
	StuckUncounted bool
	// Mixed is set if some runs were stuck and others were not.
	Mixed *Groups
	// These are set by GroupedFor: SetApart on the stuck group of a mixed cell, and StuckGroup on its working group.
	SetApart   bool
	StuckGroup *Cell
}

func (c *Cell) varied() string {
	return strings.TrimSpace(c.Quantity + "=" + c.Value + " " + c.Besides)
}

// decided counts the runs that show something, or could have shown it. They are the denominator of its share.
func (c *Cell) decided(find string) int {
	return max(c.Measured-c.Unchecked[find]-c.Undecided[find], c.FoundBy[find])
}

// gaveUp counts the runs that are known to lack a verdict on something that the sweep counts.
func (c *Cell) gaveUp() int { return c.Unknown - c.Unexplained }

// Finds lists what the sweep counts. An empty word stands for any violation.
func (c *Cell) Finds() []string { return strings.Split(c.Find, ",") }

// Parts yields the totals that belong in one set of plots: with several locks, those of each value of the further
// quantities, and otherwise everything under an empty name.
func (t *Totals) Parts(yield func(besides string, part *Totals) bool) {
	if t.OneLock() {
		yield("", t)
		return
	}
	for _, besides := range t.Distinct(func(c *Cell) string { return c.Besides }) {
		if !yield(besides, t.Only(func(c *Cell) bool { return c.Besides == besides })) {
			return
		}
	}
}

// Distinct lists the different values of a label in order of appearance.
func (t *Totals) Distinct(label func(*Cell) string) (all []string) {
	for _, c := range t.Cells {
		if !slices.Contains(all, label(c)) {
			all = append(all, label(c))
		}
	}
	return all
}

// Only returns some of the cells. Warnings about missing runs still refer to the whole sweep.
func (t *Totals) Only(keep func(*Cell) bool) *Totals {
	cells := slices.DeleteFunc(slices.Clone(t.Cells), func(c *Cell) bool { return !keep(c) })
	return &Totals{
		Labels: t.Labels, Predictions: t.Predictions, Axis: t.Axis, Origin: t.Origin, Cells: cells,
		whole: cmp.Or(t.whole, t),
	}
}

// Some reports whether a condition holds for any cell.
func (t *Totals) Some(is func(*Cell) bool) bool { return slices.ContainsFunc(t.Cells, is) }

// Locks lists the locks in order of appearance.
func (t *Totals) Locks() []string {
	return t.Distinct(func(c *Cell) string { return c.Lock })
}

// OneLock reports whether there is at most one lock.
func (t *Totals) OneLock() bool { return len(t.Locks()) <= 1 }

// Tally counts the simulated runs.
func (t *Totals) Tally() stats.Tally {
	all := stats.Tally{Results: map[checker.Result]int{}}
	var parts []string
	for _, c := range t.Only(func(c *Cell) bool { return !c.Real && c.Ran() }).Cells {
		if w := c.Workload; w != nil { // a sweep that was saved without faults keeps its fingerprint
			parts = append(parts, fmt.Sprintf("{%v %v %v %v}", w.Work, slices.Concat(w.Delay, w.Think), w.Writes, w.Options))
			parts = append(parts, w.Faults...)
		}
		for _, seeds := range c.Seeds {
			all.Seeds.Add(seeds.First, seeds.Last)
		}
		parts = append(parts, c.Scenario, c.Lock, c.Quantity+"="+c.Value, c.Timing, cmp.Or(c.Profile, c.Scenario))
		all.Runs, all.Failed = all.Runs+c.Runs, all.Failed+c.Runs-c.Measured
		for result, n := range c.Results { // order-free: sums
			all.Results[result] += n
		}
	}
	all.Configuration = stats.Fingerprint(parts)
	return all
}

// OfTable reports whether the runs have the results of the table of "picklock compare", and not those of a gate.
func (t *Totals) OfTable() bool { return t.Some(func(c *Cell) bool { return c.TableResults }) }

// FullRuns is how many runs a simulated point rests on if it lacks none.
func (t *Totals) FullRuns() (runs int) {
	for _, c := range t.Cells {
		if !c.Real {
			runs = max(runs, c.Runs)
		}
	}
	return runs
}
