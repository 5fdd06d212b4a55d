package decide

import (
	"fmt"
	"strconv"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// place says where an entry is, if it is in a file.
func (d *Defect) place() string {
	if d.Entry.Place == "" {
		return ""
	}
	return " (" + d.Entry.Place + ")"
}

// listing starts a sentence about the count of an entry.
func (d *Defect) listing() string {
	return fmt.Sprintf("%s is accepted with %s%s", d.Listed.Name, quantity.Plural(d.Listed.Seeds, "seed"), d.place())
}

// Count is the count of Entry, with the seeds that it leaves out.
func (d *Defect) Count() string {
	if d.Uncounted == "" {
		return strconv.Itoa(d.Entry.Seeds)
	}
	return fmt.Sprintf("%d, not counting %s", d.Entry.Seeds, d.Uncounted)
}

// Objection says what is wrong with the entry of an accepted defect; "" = nothing is.
func (d *Defect) Objection() string {
	switch {
	case d.Status == Regressed:
		return fmt.Sprintf("regression: %s is accepted, but now occurs in %s that %s lists as passing, such as %s",
			d.Name, quantity.Plural(d.Seeds, "case"), d.record, d.Row.CaseOf(d.Seed))
	case d.Status == Unlisted:
		return fmt.Sprintf("%s is accepted for %q%s but also occurs as %q, first in seed %d of %s: look for a new bug "+
			"with the same name", d.Listed.Name, d.Listed.Signatures, d.place(), d.Signatures, d.Seed, d.Row.Scenario.Name)
	case d.Status == Frequent && d.eased:
		return fmt.Sprintf("%s is accepted as needing %s%s but seed %d of %s shows it with %s: look for a new bug with "+
			"the same name", d.Listed.Name, d.Listed.Needs, d.place(), d.Seed, d.Row.Scenario.Name, d.Needs)
	case d.Status == Frequent:
		return fmt.Sprintf("%s but occurs in %s, and the limit is %d: look for a new bug with the same name", d.listing(),
			d.Count(), accepted.Limit(d.Listed.Seeds))
	case d.Status == Gone && d.Seeds > 0:
		return d.listing() + " but occurs only in other seeds: set its count to 0"
	case d.Status == Gone:
		return d.listing() + " but no longer occurs: remove the entry"
	}
	return ""
}

// Notes say what has changed about an accepted defect without failing its lock. That of a new entry comes last.
func (d *Defect) Notes() (notes []string) {
	if d.absent && !d.Fails() && d.Listed.Seeds > 0 && d.Seeds == 0 {
		notes = append(notes, d.listing()+" and did not occur; so rare a defect comes and goes with timing, and may "+
			"still be there")
	}
	if d.absent && d.Listed.Seeds == 0 && d.Seeds == 0 {
		notes = append(notes, fmt.Sprintf("%s is accepted%s and did not occur; remove the entry if the bug is fixed",
			d.Listed.Name, d.place()))
	}
	if d.Related != "" {
		notes = append(notes, fmt.Sprintf("%s also occurs as %q, which is taken for the accepted bug",
			d.Listed.Name, d.Related))
	}
	if d.Exact != nil {
		notes = append(notes, fmt.Sprintf("the entry for %s%s lacks signatures or needs, so it may accept other bugs",
			d.Listed.Name, d.place()))
	}
	return notes
}
