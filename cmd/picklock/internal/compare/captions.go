package compare

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios/table"
)

// withinLeaseNote is said of a row whose lock cannot be held for longer.
const withinLeaseNote = "for work shorter than a lease"

// notes say what the lock of a row is, and what its cells are about.
func (t *comparison) notes(r table.Row) (notes []string) {
	if r.Lock.About != "" {
		notes = append(notes, r.Lock.About)
	}
	if leases := leasesOf(r.Applicable()); leases != nil && (notes == nil || t.leaseSentence() == "") {
		notes = append(notes, "a lease of "+quantity.Choice(leases))
	}
	if r.WithinLease() {
		notes = append(notes, withinLeaseNote)
	}
	return notes
}

// leasesOf lists the different leases of some cells. A column's file can state its own.
func leasesOf(cells []*table.Cell) (all []string) {
	for _, c := range cells {
		if lease := quantity.Literal(c.Lease); !slices.Contains(all, lease) {
			all = append(all, lease)
		}
	}
	return all
}

// leaseSentence is "" if the leases differ. Each row then states its own.
func (t *comparison) leaseSentence() string {
	if leases := leasesOf(t.Applicable()); len(leases) == 1 {
		return "The lease is " + leases[0] + "."
	}
	return ""
}

// hasFewLocks says that the table is easier to read with a row for each fault.
func (t *comparison) hasFewLocks() bool { return len(t.Rows) <= 4 }

// heading is that of the family which begins with a row; "" if none does.
func (t *comparison) heading(i int) string {
	if i > 0 && t.Rows[i-1].Lock.Heading() == t.Rows[i].Lock.Heading() {
		return ""
	}
	return t.Rows[i].Lock.Heading()
}

// failures says why runs did not finish, once for each lock and reason.
func (t *comparison) failures() (all []string) {
	told := map[[2]string]bool{}
	for _, c := range t.Applicable() {
		if c.Bad[table.Failed] == 0 {
			continue
		}
		w := c.Witnesses[table.Failed][0]
		if reason := [2]string{c.Lock.String(), firstLine(w.Failure)}; !told[reason] {
			told[reason] = true
			all = append(all, fmt.Sprintf("%s failed in seed %d of %s: %s", c.Lock, w.Seed, w.FullName(), reason[1]))
		}
	}
	return all
}

// fullLegend has an overlap before its refinement, and "ok" after the results that it rules out.
var fullLegend = []table.Result{
	table.Overlap, table.NotLinearizable, table.Stale, table.Stuck, table.Refused, table.OK, table.Fenced, table.GivesUp,
	table.NoWorse, table.Failed, table.NotTested, table.Interrupted, table.Elsewhere,
}

// legend lists the results that the table has.
func (t *comparison) legend() []table.Result {
	used := map[table.Result]bool{}
	for _, r := range t.Rows {
		for _, c := range r.Cells {
			for _, result := range slices.Concat(c.Results(), c.ShownResults()) {
				used[result] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(fullLegend), func(r table.Result) bool { return !used[r] })
}
