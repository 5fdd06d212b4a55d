package chart

import (
	"io"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/table"
)

// SweepTotals accumulates the runs of a sweep for its summary and plots. Its size does not grow with the number of
// seeds. The zero value is ready to use.
type SweepTotals struct {
	// Table, if set, receives the CSV of WriteSweepTable as runs are added.
	Table io.Writer

	cells  []*sweepCell
	failed *measure.SweepRun // the first
}

// sweepCell totals consecutive runs of one lock with one combination of values.
type sweepCell struct {
	measure.SweepRun // the first, for its labels
	sweepPoint

	seeds                                        seedSet
	results                                      map[checker.Result]int
	runs, unknown, failed, got, requests, handed int
	span                                         time.Duration
	jain                                         int64
}

// sweepPoint is what a plot needs of the runs behind one point.
type sweepPoint struct {
	measured, found int
	waits, handoffs histogram
	figures         []spread // in the order of sweepKinds
}

// spread summarizes one figure over seeds.
type spread struct {
	n              int
	sum, low, high float64
}

func (s *spread) merge(other spread) {
	if s.n == 0 {
		*s = other
	} else if other.n > 0 {
		*s = spread{s.n + other.n, s.sum + other.sum, min(s.low, other.low), max(s.high, other.high)}
	}
}

func (p *sweepPoint) merge(other *sweepPoint) {
	p.measured, p.found = p.measured+other.measured, p.found+other.found
	p.waits.merge(&other.waits)
	p.handoffs.merge(&other.handoffs)
	if p.figures == nil {
		p.figures = make([]spread, len(other.figures))
	}
	for i, figure := range other.figures {
		p.figures[i].merge(figure)
	}
}

func totalsOf(runs []measure.SweepRun) *SweepTotals {
	t := &SweepTotals{}
	for i := range runs {
		t.count(&runs[i])
	}
	return t
}

// Add adds a run. It fails only if Table cannot be written.
func (t *SweepTotals) Add(r measure.SweepRun) error {
	skipHeader := min(len(t.cells), 1)
	if t.count(&r); t.Table == nil {
		return nil
	}
	return table.Write(t.Table, sweepRows([]measure.SweepRun{r})[skipHeader:])
}

func (t *SweepTotals) count(r *measure.SweepRun) {
	if n := len(t.cells); n == 0 || t.cells[n-1].Name() != r.Name() || t.cells[n-1].Varied() != r.Varied() {
		t.cells = append(t.cells, &sweepCell{
			SweepRun: *r, results: map[checker.Result]int{}, sweepPoint: sweepPoint{figures: make([]spread, len(sweepKinds))},
		})
	}
	c, m := t.cells[len(t.cells)-1], r.Summary
	c.runs++
	c.seeds.add(r.Seed, r.Seed)
	if m == nil {
		if c.failed++; t.failed == nil {
			t.failed = r
		}
		return
	}
	c.measured++
	c.results[r.Result]++
	if r.Found() {
		c.found++
	} else if r.Result == checker.Unknown {
		c.unknown++
	}
	c.got += m.Got
	c.span += m.Span
	c.requests += m.Requests
	c.handed += m.Handed
	c.jain += m.JainGrants
	c.waits.addAll(m.Waits)
	c.handoffs.addAll(m.HandOverTimes)
	for i := range sweepKinds {
		if figure := sweepKinds[i].figure; figure != nil {
			if v, known := figure(m); known {
				c.figures[i].merge(spread{1, v, v, v})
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
	for _, cell := range t.cells {
		part := t.only(func(c *sweepCell) bool { return c.Besides == cell.Besides })
		if part.cells[0] == cell && !yield(cell.Besides, part) {
			return
		}
	}
}

func (t *SweepTotals) only(keep func(*sweepCell) bool) *SweepTotals {
	return &SweepTotals{cells: slices.DeleteFunc(slices.Clone(t.cells), func(c *sweepCell) bool { return !keep(c) })}
}

func (t *SweepTotals) oneLock() bool {
	return !slices.ContainsFunc(t.cells, func(c *sweepCell) bool { return c.Name() != t.cells[0].Name() })
}
