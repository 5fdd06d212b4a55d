package sweep

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/reports/stats"
)

// Accumulator adds up the runs of a sweep. Its size does not grow with the number of seeds. The zero value is ready to
// use.
type Accumulator struct {
	// Table, if set, receives a CSV row for each run that is added. Times are seconds; a missing figure is empty.
	Table io.Writer

	cells  []*cellAccumulator
	failed *measure.SweepRun // the first
	headed bool              // Table has its header
}

// cellAccumulator has a cell's sums so far, and what else is needed to complete the cell.
type cellAccumulator struct {
	cell                        *Cell
	waitBatches, handoffBatches stats.Batches
	// The measured runs are also added to one of these groups. A group without runs is nil.
	working, stuck *cellAccumulator
}

// Plan announces how many runs a point is to have, so that tables and figures can say which ones are missing. The
// point is a run without a seed or a result. Call it for each point before any run is added.
func (a *Accumulator) Plan(point measure.SweepRun, runs int) { a.cellOf(&point).cell.Planned = runs }

// Add adds a run. It fails only if Table cannot be written.
func (a *Accumulator) Add(r measure.SweepRun) error {
	a.count(&r)
	if a.Table == nil {
		return nil
	}
	rows := sweepRows([]measure.SweepRun{r})
	if a.headed {
		rows = rows[1:]
	}
	a.headed = true
	return table.Write(a.Table, rows)
}

// Totals returns the totals of what was planned and added. They share memory with the accumulator, and are valid until
// the next call of Add.
func (a *Accumulator) Totals() *Totals {
	t := &Totals{failed: a.failed}
	for _, c := range a.cells {
		t.Cells = append(t.Cells, c.completed())
	}
	return t
}

func (a *Accumulator) cellOf(r *measure.SweepRun) *cellAccumulator {
	for _, known := range slices.Backward(a.cells) {
		c := known.cell
		if c.Value == r.Value && c.Besides == r.Besides && c.Real == r.Real && c.Lock == r.Name() {
			return known
		}
	}
	added := &cellAccumulator{cell: newCell(r)}
	a.cells = append(a.cells, added)
	return added
}

func newCell(r *measure.SweepRun) *Cell {
	return &Cell{
		Scenario: r.Scenario, Lock: r.Name(), Quantity: r.Quantity, Value: r.Value, Number: r.Number, Besides: r.Besides,
		Find: r.Find, Profile: r.Profile, Timing: fmt.Sprint(r.Lease, r.LatencyLow, r.LatencyHigh), Clients: r.Clients,
		Real: r.Real, Results: map[checker.Result]int{}, Shown: map[string]int{}, FoundBy: map[string]int{},
		Seeds: stats.SeedSet{}, Figures: map[string]stats.Spread{}, Unchecked: map[string]int{},
		BusyProfile: r.BusyProfile, RoundTrip: r.RoundTrip, Workload: r.Workload,
		MissedFaults: map[string]int{},
		Undecided:    map[string]int{}, Unexercised: map[string]int{}, GateView: r.GateView, TableResults: r.TableResults,
	}
}

func (a *Accumulator) count(r *measure.SweepRun) {
	c := a.cellOf(r)
	c.add(r)
	if r.Summary != nil {
		c.addToGroup(r)
	} else if a.failed == nil {
		a.failed = r
	}
}

func (a *cellAccumulator) add(r *measure.SweepRun) {
	c := a.cell
	m := r.Summary
	c.Runs++
	c.Seeds.Add(r.Seed, r.Seed)
	if m == nil {
		return
	}
	c.Measured++
	if c.wasStuck(r) {
		c.StuckRuns++
	}
	for _, fault := range r.MissedFaults {
		c.MissedFaults[fault]++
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
	for _, find := range c.Finds() {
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
	c.Waits.AddAll(m.Waits)
	c.Unfinished.AddAll(m.Unfinished)
	a.waitBatches.Add(c.Measured-1, m.Waits, m.Unfinished)
	a.handoffBatches.Add(c.Measured-1, m.HandOverTimes, nil)
	c.addPercentiles(m)
	c.Handoffs.AddAll(m.HandOverTimes)
	for i := range metrics {
		k := &metrics[i]
		if k.ofRun != nil && k.subjects.refusal(c.Loop) == "" && (!r.Real || !k.simulated || k.Name == Jain) {
			if v, known := k.ofRun(m); known {
				c.Figures[k.Name] = c.Figures[k.Name].With(v)
			}
		}
	}
}

// addWindow adds that of the cell's latest run.
func (c *Cell) addWindow(run *measure.Window) {
	if run == nil {
		return
	}
	w, runs := cmp.Or(c.Window, run), time.Duration(c.Measured)
	c.Window = &measure.Window{
		Rounds: min(w.Rounds, run.Rounds), Cut: cmp.Or(w.Cut, run.Cut),
		Queued: w.Queued + (run.Queued-w.Queued)/runs, Waited: w.Waited + (run.Waited-w.Waited)/runs,
	}
}

// addPercentiles adds those of a run, which give the range over seeds.
func (c *Cell) addPercentiles(m *measure.Summary) {
	if !hasWaits(m) {
		return
	}
	for _, thousandths := range summaryPercentiles {
		ns, _ := waitPercentile(m, thousandths)
		key := percentileKey(thousandths)
		c.Figures[key] = c.Figures[key].With(time.Duration(ns).Seconds())
	}
}

// addToGroup adds a measured run to the working or the stuck runs of its cell.
func (a *cellAccumulator) addToGroup(r *measure.SweepRun) {
	group := &a.working
	if a.cell.wasStuck(r) {
		group = &a.stuck
	}
	if *group == nil {
		*group = &cellAccumulator{cell: newCell(r)}
	}
	(*group).add(r)
}

// completed returns the cell with the intervals of its percentiles, and with its groups if it has both.
func (a *cellAccumulator) completed() *Cell {
	c := *a.cell
	if c.Measured > 0 {
		c.WaitFactors = a.waitBatches.Factors(stats.WaitPercentiles)
		c.HandoffFactors = a.handoffBatches.Factors(stats.HandoffPercentiles)
	}
	if a.working != nil && a.stuck != nil {
		c.Mixed = &Groups{Working: a.working.completed(), Stuck: a.stuck.completed()}
	}
	return &c
}
