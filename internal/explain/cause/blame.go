package cause

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/internal/explain/evidence"
	"github.com/picklock-dev/picklock/internal/explain/ledger"
)

// blamedLine is the line of the clause that a name blames.
//
// A call that should have written or deleted the lock can end at any of its requests, or before the first. Unless the
// last one was for the lock, the line is that of the missing request, so that one bug has one line in every run.
func (d *Data) blamedLine(c *Clause) evidence.Frame {
	switch {
	case c.Fact == WroteNothing:
		last, takes := ledger.Last(d.deciding(d.Op(c.Event))), d.firstWrite(c)
		if takes != nil && (c.Source.File == "" || last != nil && !last.Addresses(takes.Key)) {
			return cmp.Or(d.Source(takes.By), c.Source)
		}
	case c.Fact == Returned && c.Role == ledger.Release && c.Source.File == "":
		if frees := d.firstWrite(c); frees != nil {
			return d.Source(frees.By)
		}
	}
	return c.Source
}

// firstWrite is the first creation of a lock key by an acquire, or its first deletion by a release, among the calls of
// the same kind as a clause's. It is nil if the run has none.
func (d *Data) firstWrite(c *Clause) *ledger.Version {
	isLock := func(v *ledger.Version) bool { return v.Exists() && d.MayBeLock(v) && !d.Directories[v.Key] }
	for _, e := range d.Entries {
		if !e.IsRequest() || d.InBackground(e) || d.RoleOf(e) != c.Role || d.Invocation(e.Op).Read != c.Event.Read {
			continue
		}
		i := slices.IndexFunc(e.Versions, func(v *ledger.Version) bool {
			if c.Role == ledger.Release {
				return !v.Exists() && isLock(v.Previous)
			}
			return v == v.Created && isLock(v)
		})
		if i >= 0 {
			return e.Versions[i]
		}
	}
	return nil
}
