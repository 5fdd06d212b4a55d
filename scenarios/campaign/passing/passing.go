// Package passing stores which enumerated cases of a program pass.
//
// A new bug can have the name and the signature of an accepted one. It still breaks a case that the accepted bug leaves
// alone, so a gate fails if a case in its record does.
package passing

import (
	"cmp"
	"slices"
)

// Case identifies an enumerated case across edits of the program.
type Case struct {
	// Step is a role and a request, as in "winner: SET job before the work", or only the role.
	Step        string
	Disturbance string
}

func (c Case) compare(other Case) int {
	return cmp.Or(cmp.Compare(c.Step, other.Step), cmp.Compare(c.Disturbance, other.Disturbance))
}

// Record lists the cases that one program passed in one scenario.
type Record struct {
	Implementation, Scenario string
	// Edition is that of the cases. Those of different editions cannot be compared.
	Edition int
	// File is where the record was read from.
	File string

	cases []Case // sorted
}

// Add adds a case, unless the record has it.
func (r *Record) Add(c Case) {
	if i, found := slices.BinarySearchFunc(r.cases, c, Case.compare); !found {
		r.cases = slices.Insert(r.cases, i, c)
	}
}

// Has reports whether a case passed.
func (r *Record) Has(c Case) bool {
	_, found := slices.BinarySearchFunc(r.cases, c, Case.compare)
	return found
}

// Len counts the cases.
func (r *Record) Len() int { return len(r.cases) }

// CountNotIn counts the cases that another record lacks. That record may be nil.
func (r *Record) CountNotIn(other *Record) (n int) {
	for _, c := range r.cases {
		if other == nil || !other.Has(c) {
			n++
		}
	}
	return n
}

// Records has at most one record for each program and scenario.
type Records []*Record

// Find returns a record, or nil if there is none.
func (all Records) Find(implementation, scenario string) *Record {
	for _, r := range all {
		if r.Implementation == implementation && r.Scenario == scenario {
			return r
		}
	}
	return nil
}

// With returns the records with newer ones added or put in their place, in sorted order.
func (all Records) With(newer Records) Records {
	merged := slices.Clone(newer)
	for _, r := range all {
		if newer.Find(r.Implementation, r.Scenario) == nil {
			merged = append(merged, r)
		}
	}
	slices.SortFunc(merged, func(a, b *Record) int {
		return cmp.Or(cmp.Compare(a.Implementation, b.Implementation), cmp.Compare(a.Scenario, b.Scenario))
	})
	return merged
}
