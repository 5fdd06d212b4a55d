package compare

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/table/cases"
)

// table has a row for each lock and a column for each fault.
type table struct {
	columns []column
	rows    []row // those of one family stand together
	seeds   scenarios.Seeds
	runs    *campaign.Comparison
	// preemptingCommand tests the user's locks with preemptions. It is "" if the table has none with threads.
	preemptingCommand string
}

type column struct {
	*cases.Column

	name, about string
	// fitsAServer says that one of the locks has its kind of server.
	fitsAServer bool
}

type row struct {
	lock  lock
	cells []*cell // nil where the column does not apply to the lock
}

func (r row) applicable() []*cell {
	return slices.DeleteFunc(slices.Clone(r.cells), func(c *cell) bool { return c == nil || c.interrupted })
}

// histories counts those behind the cells. Porcupine has checked each.
func histories(cells []*cell) (sum int) {
	for _, c := range cells {
		sum += c.runs + c.addedNothing + c.sampledControls
	}
	return sum
}

func (r row) complete() bool {
	return !slices.ContainsFunc(r.applicable(), func(c *cell) bool { return c.pending > 0 })
}

// withinLeaseNote is said of a row whose lock cannot be held for longer.
const withinLeaseNote = "for work shorter than a lease"

func (r row) withinLease() bool {
	return slices.ContainsFunc(r.applicable(), func(c *cell) bool { return c.withinLease })
}

// notes say what the lock of a row is, and what its cells are about.
func (t *table) notes(r row) (notes []string) {
	if r.lock.about != "" {
		notes = append(notes, r.lock.about)
	}
	if leases := leasesOf(r.applicable()); leases != nil && (notes == nil || t.leaseSentence() == "") {
		notes = append(notes, "a lease of "+quantity.Choice(leases))
	}
	if r.withinLease() {
		notes = append(notes, withinLeaseNote)
	}
	return notes
}

// hasFewLocks says that the table is easier to read with a row for each fault.
func (t *table) hasFewLocks() bool { return len(t.rows) <= 4 }

// applicable lists the cells that have runs, row by row.
func (t *table) applicable() (cells []*cell) {
	for _, r := range t.rows {
		cells = append(cells, r.applicable()...)
	}
	return cells
}

// heading is that of the family which begins with a row; "" if none does.
func (t *table) heading(i int) string {
	if i > 0 && t.rows[i-1].lock.family == t.rows[i].lock.family {
		return ""
	}
	return families[t.rows[i].lock.family].heading
}

// failures says why runs did not finish, once for each lock and reason.
func (t *table) failures() (all []string) {
	told := map[[2]string]bool{}
	for _, c := range t.applicable() {
		if c.bad[resultFailed] == 0 {
			continue
		}
		w := c.witnesses[resultFailed][0]
		if reason := [2]string{c.lock.String(), firstLine(w.Failure)}; !told[reason] {
			told[reason] = true
			all = append(all, fmt.Sprintf("%s failed in seed %d of %s: %s", c.lock, w.seed, w.fullName(), reason[1]))
		}
	}
	return all
}
