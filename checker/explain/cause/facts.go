package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
)

// Facts is an explained violation. Fixes are chosen by it.
type Facts struct {
	*Data
	Violated

	Clauses []Clause
	// ClockSuspected says that a clock fault was large enough to explain the clauses, whether or not they need it.
	ClockSuspected bool

	cause Cause
}

// Facts joins a violation and its cause.
func (d *Data) Facts(v Violated, c Cause) Facts { return Facts{d, v, c.Clauses, c.clockSuspected, c} }

// FlawBeyond returns the flaw if the violation has a name, and the flaw is not that name's own; otherwise nil.
func (f Facts) FlawBeyond(name string) *Flaw {
	c := f.cause
	if c.Flaw == nil || c.hasFlawOfKind() || c.Defect(f.Property, f.Violation).Name != name {
		return nil
	}
	return c.Flaw
}

// Find returns the first clause with a fact, and with one of the roles if any are given. It is nil if there is none.
func (f Facts) Find(fact Fact, roles ...ledger.Role) *Clause {
	if roles == nil {
		return has(fact).find(f.header, f.Clauses)
	}
	return has(fact, by(roles...)).find(f.header, f.Clauses)
}

// Has reports whether a clause has one of the facts.
func (f Facts) Has(facts ...Fact) bool {
	return slices.ContainsFunc(f.Clauses, func(c Clause) bool { return slices.Contains(facts, c.Fact) })
}
