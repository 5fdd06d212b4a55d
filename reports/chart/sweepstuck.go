package chart

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/measure"
)

// A stuck run has a rate near zero, and a working run has a hundred grants per second, say. Their mean describes
// neither. So a cell also totals the two groups separately, and figures draw those where a cell has both.

const apartNote = " If only some runs were stuck, they stand apart and the line joins the others."

// cellGroups divides the measured runs of a cell.
type cellGroups struct {
	Working *sweepCell `json:"working"`
	Stuck   *sweepCell `json:"stuck"`
}

func (c *sweepCell) wasStuck(r *measure.SweepRun) bool {
	return c.stalled(r.Summary.Window) ||
		slices.ContainsFunc(r.Shown, func(shown string) bool { return c.flawOf(shown) == stuckFlaw })
}

// addToGroup adds a measured run to the working or the stuck runs of its cell.
func (c *sweepCell) addToGroup(r *measure.SweepRun) {
	group := &c.groups.Working
	if c.wasStuck(r) {
		group = &c.groups.Stuck
	}
	if *group == nil {
		*group = newCell(r)
	}
	(*group).add(r)
	if c.groups.Working != nil && c.groups.Stuck != nil {
		c.Mixed = &c.groups
	}
}

// apart replaces each cell that has both working and stuck runs by its two groups.
func (t *SweepTotals) apart() *SweepTotals {
	divided := t.only(func(*sweepCell) bool { return false })
	for _, c := range t.cells {
		if c.Mixed == nil {
			divided.cells = append(divided.cells, c)
			continue
		}
		c.cacheFactors() // or each figure would compute them again in its copies
		working, stuck := *c.Mixed.Working, *c.Mixed.Stuck
		working.stuckGroup, stuck.setApart = &stuck, true
		// The working group takes the cell's place, and so accounts for its failed and missing runs.
		working.Runs, working.implied = c.Runs-stuck.Runs, c.expected()-stuck.Runs
		divided.cells = append(divided.cells, &working, &stuck)
	}
	return divided
}

// groupWords follows the name or the value of a cell that has only the stuck runs of its point.
func (c *sweepCell) groupWords() string {
	if c.setApart {
		return " (stuck runs)"
	}
	return ""
}

// plausibleGroups refuses groups that do not divide the cell.
func (c *sweepCell) plausibleGroups() bool {
	if c.StuckRuns < 0 || c.StuckRuns > c.Measured {
		return false
	} else if c.Mixed == nil {
		return true
	}
	for _, g := range []*sweepCell{c.Mixed.Working, c.Mixed.Stuck} {
		if g == nil || g.Mixed != nil || !g.plausible() || g.Measured == 0 || g.Runs != g.Measured || g.Planned != 0 {
			return false
		}
		if g.Lock != c.Lock || g.varied() != c.varied() || g.Value != c.Value || g.Number != c.Number || g.Real != c.Real {
			return false
		}
	}
	return c.Mixed.Stuck.Measured == c.StuckRuns && c.Mixed.Working.Measured == c.Measured-c.StuckRuns
}
