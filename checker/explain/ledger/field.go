package ledger

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
)

// Leased narrows a version to the field with a TTL that it has written, if there is one. The result is linked to the
// other versions of that field, so whatever can be said of a key's TTL can be said of the field's.
func (v *Version) Leased() *Version {
	for _, m := range v.Members() {
		if m.Deadline != 0 && !slices.Contains(v.Previous.Members(), m) {
			return v.field(m.Name)
		}
	}
	return v
}

func (v *Version) field(name string) (found *Version) {
	var latest *Version
	for w, _ := v.Span(name); w != nil; w = w.Next {
		if value := w.Value.Field(name); latest == nil || !sameField(latest.Value, value) {
			next := &Version{Slot: w.Slot, Field: name, Value: value, By: w.By, Writer: w.Writer}
			if next.Created, next.TTLSet = next, next; latest != nil {
				next.follows(latest)
			}
			latest = next
		}
		if w == v {
			found = latest
		}
	}
	return found
}

func sameField(a, b *evidence.Value) bool {
	return a == b || a != nil && b != nil && a.Data == b.Data && a.Deadline == b.Deadline
}

// fieldExpired finds a holder's field that had reached its TTL when another holder wrote to the hash.
func (o overlap) fieldExpired(grants []*Grant) Breach {
	for _, holder := range grants {
		for _, w := range holder.Writes {
			own := w.Leased()
			end := own.End()
			if own == w || end == nil || end.By.Kind != evidence.Expired || o.foreignWrite(holder, own) != nil {
				continue
			}
			if i := slices.IndexFunc(grants, func(g *Grant) bool { return g != holder && g.wroteAfter(end) }); i >= 0 {
				return o.removal(holder, grants[i], own, end)
			}
		}
	}
	return Breach{}
}
