package table

import (
	"slices"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/table/cases"
)

// Table has a row for each lock and a column for each fault.
type Table struct {
	Columns []Column
	Rows    []Row // those of one family stand together
	Seeds   scenarios.Seeds
	runs    *campaign.Comparison
}

// Column is one kind of fault.
type Column struct {
	*cases.Column

	Name, About string
	// fitsAServer says that one of the locks has its kind of server.
	fitsAServer bool
}

// Row has the cells of one lock.
type Row struct {
	Lock  Lock
	Cells []*Cell // nil where the column does not apply to the lock
}

// Applicable lists the cells that have runs.
func (r Row) Applicable() []*Cell {
	return slices.DeleteFunc(slices.Clone(r.Cells), func(c *Cell) bool { return c == nil || c.Interrupted })
}

// Histories counts the histories behind some cells. Porcupine has checked each.
func Histories(cells []*Cell) (sum int) {
	for _, c := range cells {
		sum += c.Runs + c.addedNothing + c.sampledControls
	}
	return sum
}

// Complete reports whether all runs of the row have finished.
func (r Row) Complete() bool {
	return !slices.ContainsFunc(r.Applicable(), func(c *Cell) bool { return c.pending > 0 })
}

// WithinLease reports whether the lock cannot be held for longer than its lease.
func (r Row) WithinLease() bool {
	return slices.ContainsFunc(r.Applicable(), func(c *Cell) bool { return c.withinLease })
}

// Applicable lists the cells that have runs, row by row.
func (t *Table) Applicable() (cells []*Cell) {
	for _, r := range t.Rows {
		cells = append(cells, r.Applicable()...)
	}
	return cells
}

// Phrase names a column for people, since "ok with none" would say the opposite of what is meant.
func (c Column) Phrase() string {
	if c.Word == cases.Prefix+cases.PlainContention {
		return PlainContention
	}
	return c.Name
}

// PlainContention is what people read for the column without a fault.
const PlainContention = "plain contention"

// DropUnfinishedCells marks the cells that an interrupt has left unfinished, and drops the rows that have no other.
// Rows finish in order, so only the last can be partial.
func (t *Table) DropUnfinishedCells() (isLastRowPartial bool) {
	t.Rows = slices.DeleteFunc(t.Rows, func(r Row) bool {
		return !slices.ContainsFunc(r.Applicable(), func(c *Cell) bool { return c.finished })
	})
	if len(t.Rows) == 0 {
		return false
	}
	last := t.Rows[len(t.Rows)-1]
	for i, c := range last.Cells {
		if c != nil && !c.finished {
			last.Cells[i] = newCell(c.Lock, c.Fault)
			last.Cells[i].Interrupted = true
			isLastRowPartial = true
		}
	}
	if isLastRowPartial {
		t.creditControls(last)
	}
	return isLastRowPartial
}
