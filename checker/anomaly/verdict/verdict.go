// Package verdict words what package anomaly has found as verdicts, so that sweeps, envelopes and saved runs can count
// and show the five results of the table. It decides nothing itself.
package verdict

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// Properties are the five results, in the order of Of.
var Properties = []checker.Property{
	checker.MutualExclusion, checker.Linearizability, measure.StaleWrite, measure.Stuck, measure.TokenRefused,
}

// results has the property of each kind of anomaly, and the property of a gate whose defects name it.
var results = []struct {
	kind                  anomaly.Kind
	property, explainedAs checker.Property
}{
	{anomaly.Overlap, checker.MutualExclusion, checker.MutualExclusion},
	{anomaly.Overlap, checker.Linearizability, checker.Linearizability},
	{anomaly.StaleWrite, measure.StaleWrite, checker.Resource},
	{anomaly.Stuck, measure.Stuck, checker.Liveness},
	{anomaly.Refused, measure.TokenRefused, checker.TokenOrder},
}

// PropertyOf is the first property that a kind of anomaly violates; "" for no such kind.
func PropertyOf(kind anomaly.Kind) checker.Property {
	for _, r := range results {
		if r.kind == kind {
			return r.property
		}
	}
	return ""
}

// KindOf is the kind of anomaly that violates a property; "" unless that is one of the five.
func KindOf(p checker.Property) anomaly.Kind {
	for _, r := range results {
		if r.property == p {
			return r.kind
		}
	}
	return ""
}

// ExplainedAs is the property under which a violation gets the name of its defect.
func ExplainedAs(p checker.Property) checker.Property {
	for _, r := range results {
		if r.property == p {
			return r.explainedAs
		}
	}
	return p
}

// Of returns the five verdicts on a measurement. Of several overlaps it has the one of Porcupine.Overlap.
func Of(tl *timeline.Timeline) []checker.Verdict {
	found := OfMeasurement(tl.History)
	report := found.Report
	on := func(kind anomaly.Kind, holds, untested string) checker.Verdict {
		p, a := PropertyOf(kind), report.Find(kind)
		if kind == anomaly.Overlap {
			a = found.Overlap()
		}
		if a != nil {
			return violated(p, Violation(tl, *a))
		} else if !report.Exercised(kind) {
			return checker.Verdict{Property: p, Result: checker.Unknown, Why: untested}
		}
		return checker.Verdict{Property: p, Result: checker.Holds, Why: holds}
	}
	const oneWriter = "fewer than two holds wrote to the resource"
	exclusion := on(anomaly.Overlap, "no two clients relied on the lock at once",
		"no two clients held the lock or competed for it, so the property was not exercised")
	exclusion.By, exclusion.Longest = []string{findings.ByPorcupine}, report.LongestOverlap
	return []checker.Verdict{
		exclusion,
		linearizability(tl, found.Linearizability, exclusion),
		on(anomaly.StaleWrite, "the resource accepted no write after one of a later hold", oneWriter),
		on(anomaly.Stuck, "no client waited in vain after the faults",
			"the run ended before a waiting client could be called stuck"),
		on(anomaly.Refused, "the resource refused no rightful holder", oneWriter),
	}
}

func linearizability(tl *timeline.Timeline, found anomaly.Linearizability, exclusion checker.Verdict) checker.Verdict {
	v := checker.Verdict{Property: checker.Linearizability, Result: exclusion.Result, Why: exclusion.Why, By: exclusion.By}
	if exclusion.Result != checker.Violated {
		return v
	}
	switch {
	case found.Violation != nil:
		illegal := violated(v.Property, illegalGrant(tl, *found.Violation))
		illegal.By = v.By
		return illegal
	case found.Checked:
		v.Result, v.Why = checker.Holds, whyLinearizable
	default:
		v.Result, v.Why = checker.Unknown, string(found.Obstacle)
		v.GaveUp = found.Obstacle == anomaly.TooLarge
		v.Skipped = !v.GaveUp
	}
	return v
}

func violated(p checker.Property, v checker.Violation) checker.Verdict {
	return checker.Verdict{
		Property: p, Result: checker.Violated, Why: v.Text, Violations: []checker.Violation{v}, Found: 1,
	}
}

// Without leaves out the verdicts on the five results.
func Without(all []checker.Verdict) []checker.Verdict {
	return slices.DeleteFunc(slices.Clone(all), func(v checker.Verdict) bool {
		return slices.Contains(Properties, v.Property)
	})
}
