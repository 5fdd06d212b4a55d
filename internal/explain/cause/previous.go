package cause

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker"
)

// Release 136acdfb built some causes on the wrong session, call, server or key. Accepted entries have the names that
// came of it, so a cause that needed a correction is found once more without it.

// corrects wraps a condition that 136acdfb did not test.
func (a *analysis) corrects(condition bool) bool {
	a.corrected = a.corrected || condition
	return condition && !a.asReleased
}

// ExplainAsReleased is Explain without those corrections. Its result may be false, and is never shown.
func (d *Data) ExplainAsReleased(v checker.Violation) Cause {
	old := *d
	old.Ledger = d.released()
	old.header = &old.History.Header
	return (&analysis{Data: &old, v: v, at: StateTime(v), asReleased: true}).explain()
}

// inherit takes the earlier names from the cause as it was released.
func (c *Cause) inherit(released Cause) {
	name := unknown
	if released.Kind != nil {
		name = released.Kind.Name
	}
	if c.Formerly = cmp.Or(released.Formerly, name); released.Kind != c.Kind || released.Signature != c.Signature {
		c.Previously = name
	}
}

// inheritFromField does the same for the expiry of a hash's field, which no release recorded. It counted as a write of
// the acquire that came next.
func (c *Cause) inheritFromField() {
	if slices.ContainsFunc(c.Clauses, func(x Clause) bool { return x.Fact == Expired && x.Value.Field != "" }) {
		c.Previously = "overlap/overwritten/acquire"
		c.Formerly = c.Previously
	}
}
