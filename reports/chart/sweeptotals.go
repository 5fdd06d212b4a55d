package chart

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/table"
)

// SweepTotals accumulates the runs of a sweep for its summary and plots. Its size does not grow with the number of
// seeds. The zero value is ready to use.
type SweepTotals struct {
	// Table, if set, receives a CSV row for each run that is added. Times are seconds; a missing figure is empty.
	Table io.Writer
	// Labels replaces names in figures; see ParseLabels.
	Labels map[string]string
	// XScale is that of the varied quantity, and YScale that of the measures in line charts.
	XScale, YScale Scale

	predictions []prediction

	cells  []*sweepCell
	failed *measure.SweepRun // the first
	whole  *SweepTotals      // the sweep that these cells were taken from; nil = they are all of it
	headed bool              // Table has its header
}

// sweepCell totals consecutive runs of one lock with one combination of values. Save stores it.
type sweepCell struct {
	Scenario string `json:"scenario"`
	Lock     string `json:"lock"`
	Quantity string `json:"quantity"`
	Value    string `json:"value"`
	Number   int64  `json:"number"`
	Besides  string `json:"besides,omitempty"`
	Find     string `json:"find,omitempty"`
	Profile  string `json:"profile,omitempty"`
	// Timing is the lease, and the least and the greatest latency.
	Timing    string `json:"timing"`
	Clients   int    `json:"clients"`
	Steady    bool   `json:"steady,omitzero"`
	Real      bool   `json:"real,omitzero"`
	Saturated bool   `json:"saturated,omitzero"`

	BusyProfile bool              `json:"busy_profile,omitzero"`
	RoundTrip   time.Duration     `json:"round_trip,omitzero"`
	Workload    *measure.Workload `json:"workload,omitempty"`

	// Planned is how many runs the cell was to have; 0 = that was not recorded. Then implied is how many the other cells
	// show that it was to have.
	Planned int `json:"planned,omitzero"`
	implied int

	Seeds    seedSet                `json:"seeds"`
	Results  map[checker.Result]int `json:"results"`
	Shown    map[string]int         `json:"shown"` // runs by property or mechanism
	Runs     int                    `json:"runs"`
	Measured int                    `json:"measured"`
	Found    int                    `json:"found"`
	FoundBy  map[string]int         `json:"found_by"` // by the words of Find
	Unknown  int                    `json:"unknown"`  // runs for which the checker gave up, and the Unexplained

	Got      int           `json:"got"`
	Requests int           `json:"requests"`
	Handed   int           `json:"handed"`
	Span     time.Duration `json:"span"`
	Busy     time.Duration `json:"busy"`
	Jain     int64         `json:"jain"`

	// EndsAtLastHold says that the spans leave out the waits after the last hold.
	EndsAtLastHold bool `json:"ends_at_last_hold,omitzero"`
	// Loop says that the subject is a leader loop.
	Loop bool `json:"loop,omitzero"`

	// Window has the fewest rounds of a run, and the means for Little's law. It is nil for whole runs, and if it
	// was not recorded.
	Window *measure.Window `json:"window,omitempty"`

	Waits      histogram         `json:"waits"`
	Unfinished histogram         `json:"unfinished"`
	Handoffs   histogram         `json:"handoffs"`
	Figures    map[string]spread `json:"figures"` // by kind of plot

	// The factors are computed from the batches on demand. The batches are not saved.
	WaitFactors    factors `json:"wait_factors,omitempty"`
	HandoffFactors factors `json:"handoff_factors,omitempty"`

	waitBatches, handoffBatches batches

	// MissedFault counts the runs in which a varied fault was not injected.
	MissedFault int `json:"missed_fault,omitzero"`
	// Unchecked counts, by the words of Find, the runs that did not look for it.
	Unchecked map[string]int `json:"unchecked,omitempty"`

	// Undecided and Unexercised count runs in the same way; see measure.SweepRun.
	Undecided   map[string]int `json:"undecided,omitempty"`
	Unexercised map[string]int `json:"unexercised,omitempty"`
	// Unexplained counts the runs among Unknown that may only have left mutual exclusion unexercised.
	Unexplained int `json:"unexplained,omitzero"`

	// Caveats say what a stored sweep did not record.
	Caveats []caveat `json:"caveats,omitempty"`

	// GateView says that overlaps were excused, as in a CI check.
	GateView bool `json:"gate_view,omitzero"`
	// TableResults is that of the runs.
	TableResults bool `json:"table_results,omitzero"`
	// Starved is the most clients of one run that waited throughout it.
	Starved int `json:"starved,omitzero"`

	// StuckRuns counts the runs in which the lock was stuck. StuckUncounted says that there were some, and their
	// number is not known.
	StuckRuns      int  `json:"stuck_runs,omitzero"`
	StuckUncounted bool `json:"stuck_uncounted,omitzero"`
	// Mixed is set if some runs were stuck and others were not.
	Mixed  *cellGroups `json:"mixed,omitempty"`
	groups cellGroups
	// These are set by apart: setApart on the stuck group of a mixed cell, and stuckGroup on its working group.
	setApart   bool
	stuckGroup *sweepCell
}

func (c *sweepCell) varied() string {
	return strings.TrimSpace(c.Quantity + "=" + c.Value + " " + c.Besides)
}

// decided counts the runs that show something, or could have shown it. They are the denominator of its share.
func (c *sweepCell) decided(find string) int {
	return max(c.Measured-c.Unchecked[find]-c.Undecided[find], c.FoundBy[find])
}

// gaveUp counts the runs that are known to lack a verdict on something that the sweep counts.
func (c *sweepCell) gaveUp() int { return c.Unknown - c.Unexplained }

func (c *sweepCell) finds() []string { return strings.Split(c.Find, ",") }

func totalsOf(runs []measure.SweepRun) *SweepTotals {
	t := &SweepTotals{}
	for i := range runs {
		t.count(&runs[i])
	}
	return t
}

// Add adds a run. It fails only if Table cannot be written.
func (t *SweepTotals) Add(r measure.SweepRun) error {
	if t.count(&r); t.Table == nil {
		return nil
	}
	rows := sweepRows([]measure.SweepRun{r})
	if t.headed {
		rows = rows[1:]
	}
	t.headed = true
	return table.Write(t.Table, rows)
}

func (t *SweepTotals) cellOf(r *measure.SweepRun) *sweepCell {
	for _, c := range slices.Backward(t.cells) {
		if c.Value == r.Value && c.Besides == r.Besides && c.Real == r.Real && c.Lock == r.Name() {
			return c
		}
	}
	c := newCell(r)
	t.cells = append(t.cells, c)
	return c
}

func newCell(r *measure.SweepRun) *sweepCell {
	return &sweepCell{
		Scenario: r.Scenario, Lock: r.Name(), Quantity: r.Quantity, Value: r.Value, Number: r.Number, Besides: r.Besides,
		Find: r.Find, Profile: r.Profile, Timing: fmt.Sprint(r.Lease, r.LatencyLow, r.LatencyHigh), Clients: r.Clients,
		Real: r.Real, Results: map[checker.Result]int{}, Shown: map[string]int{}, FoundBy: map[string]int{},
		Seeds: seedSet{}, Figures: map[string]spread{}, Unchecked: map[string]int{},
		BusyProfile: r.BusyProfile, RoundTrip: r.RoundTrip, Workload: r.Workload,
		Undecided: map[string]int{}, Unexercised: map[string]int{}, GateView: r.GateView, TableResults: r.TableResults,
	}
}

func (t *SweepTotals) count(r *measure.SweepRun) {
	c := t.cellOf(r)
	c.add(r)
	if r.Summary != nil {
		c.addToGroup(r)
	} else if t.failed == nil {
		t.failed = r
	}
}

func (c *sweepCell) add(r *measure.SweepRun) {
	m := r.Summary
	c.Runs++
	c.Seeds.add(r.Seed, r.Seed)
	if m == nil {
		return
	}
	c.Measured++
	if c.wasStuck(r) {
		c.StuckRuns++
	}
	if r.MissedFault {
		c.MissedFault++
	}
	for _, find := range r.Unchecked {
		c.Unchecked[find]++
	}
	for _, find := range r.Undecided {
		c.Undecided[find]++
	}
	for _, find := range r.Unexercised {
		c.Unexercised[find]++
	}
	c.Results[r.Result]++
	if r.Found() {
		c.Found++
	}
	if len(r.Undecided) > 0 {
		c.Unknown++
	}
	for _, find := range c.finds() {
		if r.Shows(find) {
			c.FoundBy[find]++
		}
	}
	for _, shown := range r.Shown {
		c.Shown[shown]++
	}
	c.Steady, c.Saturated = m.Steady, c.Saturated || r.Saturated
	c.Loop = m.Loop != nil
	c.addWindow(m.Window)
	c.Starved = max(c.Starved, m.Starved)
	c.Got += m.Got
	c.Span += m.Span
	c.Busy += m.Busy
	c.Requests += m.Requests
	c.Handed += m.Handed
	c.Jain += m.JainGrants
	c.Waits.addAll(m.Waits)
	c.Unfinished.addAll(m.Unfinished)
	c.addBatch(m)
	c.addPercentiles(m)
	c.Handoffs.addAll(m.HandOverTimes)
	for i := range sweepKinds {
		k := &sweepKinds[i]
		if k.ofRun != nil && k.subjects.refusal(c.Loop) == "" && (!r.Real || !k.simulated || k.name == jainKind) {
			if v, known := k.ofRun(m); known {
				c.Figures[k.name] = c.Figures[k.name].with(v)
			}
		}
	}
}

// Parts yields the totals that belong in one set of plots: with several locks, those of each value of the further
// quantities, and otherwise everything under an empty name.
func (t *SweepTotals) Parts(yield func(besides string, part *SweepTotals) bool) {
	if t.oneLock() {
		yield("", t)
		return
	}
	for _, besides := range t.distinct(func(c *sweepCell) string { return c.Besides }) {
		if !yield(besides, t.only(func(c *sweepCell) bool { return c.Besides == besides })) {
			return
		}
	}
}

// distinct lists the different values of a label in order of appearance.
func (t *SweepTotals) distinct(label func(*sweepCell) string) (all []string) {
	for _, c := range t.cells {
		if !slices.Contains(all, label(c)) {
			all = append(all, label(c))
		}
	}
	return all
}

func (t *SweepTotals) only(keep func(*sweepCell) bool) *SweepTotals {
	cells := slices.DeleteFunc(slices.Clone(t.cells), func(c *sweepCell) bool { return !keep(c) })
	return &SweepTotals{
		Labels: t.Labels, XScale: t.XScale, YScale: t.YScale, predictions: t.predictions, cells: cells,
		whole: cmp.Or(t.whole, t),
	}
}

func (t *SweepTotals) some(is func(*sweepCell) bool) bool { return slices.ContainsFunc(t.cells, is) }

func (t *SweepTotals) locks() []string {
	return t.distinct(func(c *sweepCell) string { return c.Lock })
}

func (t *SweepTotals) oneLock() bool { return len(t.locks()) <= 1 }
