package sweep

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/measure"
)

// A stuck run has a rate near zero, and a working run has a hundred grants per second, say. Their mean describes
// neither. So a cell also totals the two groups separately, and figures draw those where a cell has both.

// Groups divides the measured runs of a cell.
type Groups struct {
	Working *Cell
	Stuck   *Cell
}

func (c *Cell) wasStuck(r *measure.SweepRun) bool {
	return c.stalled(r.Summary.Window) ||
		slices.ContainsFunc(r.Shown, func(shown string) bool { return c.flawOf(shown) == StuckFlaw })
}

// GroupedFor returns the cells that make the points of a metric. Stuck runs are set apart, except for a metric of
// violations: a share of runs is one of all runs.
func (t *Totals) GroupedFor(k *Metric) *Totals {
	if k.ofViolations {
		return t
	}
	return t.apart()
}

// apart replaces each cell that has both working and stuck runs by its two groups.
func (t *Totals) apart() *Totals {
	divided := t.Only(func(*Cell) bool { return false })
	for _, c := range t.Cells {
		if c.Mixed == nil {
			divided.Cells = append(divided.Cells, c)
			continue
		}
		working, stuck := *c.Mixed.Working, *c.Mixed.Stuck
		working.StuckGroup, stuck.SetApart = &stuck, true
		// The working group takes the cell's place, and so accounts for its failed and missing runs.
		working.Runs, working.implied = c.Runs-stuck.Runs, c.expected()-stuck.Runs
		divided.Cells = append(divided.Cells, &working, &stuck)
	}
	return divided
}

// GroupWords follows the name or the value of a cell that has only the stuck runs of its point.
func (c *Cell) GroupWords() string {
	if c.SetApart {
		return " (stuck runs)"
	}
	return ""
}

// plausibleGroups refuses groups that do not divide the cell.
func (c *Cell) plausibleGroups() bool {
	if c.StuckRuns < 0 || c.StuckRuns > c.Measured {
		return false
	} else if c.Mixed == nil {
		return true
	}
	for _, g := range []*Cell{c.Mixed.Working, c.Mixed.Stuck} {
		if g == nil || g.Mixed != nil || !g.plausible() || g.Measured == 0 || g.Runs != g.Measured || g.Planned != 0 {
			return false
		}
		if g.Lock != c.Lock || g.varied() != c.varied() || g.Value != c.Value || g.Number != c.Number || g.Real != c.Real {
			return false
		}
	}
	return c.Mixed.Stuck.Measured == c.StuckRuns && c.Mixed.Working.Measured == c.Measured-c.StuckRuns
}
