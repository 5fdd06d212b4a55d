package checker

import (
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
)

// What callers give to Check and get from it. The types are defined in package findings, which each property uses.
type (
	// Options are the choices of one Check.
	Options = findings.Options
	// Guarantees says what a lock claims to do.
	Guarantees = findings.Guarantees
	// Property is the name of a property.
	Property = findings.Property
	// Verdict is what Check found about one property.
	Verdict = findings.Verdict
	// Violation is one breach of a property.
	Violation = findings.Violation
	// Result is the answer to one property. Unknown is never a pass.
	Result = findings.Result
	// Limitation is a way in which a fault excuses an overlap.
	Limitation = findings.Limitation
)

// The three results.
const (
	Holds    = findings.Holds
	Violated = findings.Violated
	Unknown  = findings.Unknown
)

// Limitations lists all exemptions from mutual exclusion.
func Limitations() []Limitation { return exclusion.Limitations() }

// Merge joins results: violated beats unknown beats holds. Nothing merged is unknown.
func Merge(results ...Result) Result {
	if len(results) == 0 {
		return Unknown
	}
	merged := Holds
	for _, r := range results {
		switch r {
		case Violated:
			return Violated
		case Holds:
		default:
			merged = Unknown
		}
	}
	return merged
}

// Overall merges the results of verdicts, as far as they count.
func Overall(verdicts []Verdict) Result {
	var results []Result
	for _, v := range verdicts {
		if v.Counts() {
			results = append(results, v.Result)
		}
	}
	return Merge(results...)
}
