// Package verdict words what package anomaly has found as verdicts, so that sweeps, envelopes and saved runs can count
// and show the five results of the table. It decides nothing itself.
package verdict

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/measure"
)

// Properties are the five results, in the order of Of.
var Properties = []checker.Property{
	checker.MutualExclusion, checker.Linearizability, measure.StaleWrite, measure.Stuck, measure.TokenRefused,
}

// Of returns the five verdicts on the history of a measurement.
func Of(h *history.History) []checker.Verdict {
	report := anomaly.CheckWithLateService(h)
	on := func(p checker.Property, kind anomaly.Kind, holds, untested string) checker.Verdict {
		if a := report.Find(kind); a != nil {
			return violated(p, Violation(&h.Header, *a))
		} else if !report.Exercised(kind) {
			return checker.Verdict{Property: p, Result: checker.Unknown, Why: untested}
		}
		return checker.Verdict{Property: p, Result: checker.Holds, Why: holds}
	}
	const oneWriter = "fewer than two holds wrote to the resource"
	exclusion := on(checker.MutualExclusion, anomaly.Overlap, "no two clients relied on the lock at once",
		"no two clients held the lock or competed for it, so the property was not exercised")
	exclusion.By, exclusion.Longest = []string{checker.ByPorcupine}, report.LongestOverlap
	return []checker.Verdict{
		exclusion,
		linearizability(&h.Header, &report, exclusion),
		on(measure.StaleWrite, anomaly.StaleWrite, "the resource accepted no write after one of a later hold", oneWriter),
		on(measure.Stuck, anomaly.Stuck, "no client waited in vain after the faults",
			"the run ended before a waiting client could be called stuck"),
		on(measure.TokenRefused, anomaly.Refused, "the resource refused no rightful holder", oneWriter),
	}
}

func linearizability(h *history.Header, report *anomaly.Report, exclusion checker.Verdict) checker.Verdict {
	v := checker.Verdict{Property: checker.Linearizability, Result: exclusion.Result, Why: exclusion.Why, By: exclusion.By}
	if exclusion.Result != checker.Violated {
		return v
	}
	switch found := report.Linearizability(); {
	case found.Violation != nil:
		illegal := violated(v.Property, illegalGrant(h, *found.Violation))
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
