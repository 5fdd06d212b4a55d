package decide

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Accepting returns the baseline under which the rows pass: b, which may be nil, with their new defects and present
// counts and signatures, and without the entries that are gone. It records the cases that pass now.
func Accepting(b *campaign.Baseline, rows []*campaign.Row, o Options, reason string) *campaign.Baseline {
	o.Records = nil
	updated := b.Updated(rows, reason)
	remove := func(old campaign.KnownDefect) {
		updated.Defects = slices.DeleteFunc(updated.Defects, func(k campaign.KnownDefect) bool {
			return k.Implementation == old.Implementation && k.Name == old.Name &&
				(old.Place == "" || k.Place == old.Place)
		})
	}
	var entries []campaign.KnownDefect
	for _, d := range o.defects(o.copies(rows)) {
		switch {
		case d.Status == Waived:
		case d.Status != New && d.Entry.Place == "": // the lock lists it
		case d.absent && d.Status == Accepted: // it is too rare to count as fixed
		case d.Status == Gone && d.Seeds == 0:
			remove(d.Entry)
		default:
			entries = append(entries, d.Entry)
		}
	}
	for _, k := range entries {
		remove(k)
		k.Reason = cmp.Or(k.Reason, reason)
		updated.Defects = append(updated.Defects, k)
	}
	slices.SortFunc(updated.Defects, func(a, b campaign.KnownDefect) int {
		return cmp.Or(cmp.Compare(a.Implementation, b.Implementation), cmp.Compare(a.Name, b.Name),
			cmp.Compare(a.Signatures, b.Signatures))
	})
	updated.Passing = updated.Passing.With(o.Passing(where(rows, func(row *campaign.Row) bool {
		return acceptsDefects(row) || slices.ContainsFunc(updated.Defects, func(k campaign.KnownDefect) bool {
			return k.Implementation == row.Implementation
		})
	})...))
	return updated
}
