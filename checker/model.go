package checker

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/property/answers"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// CheckWithModel is CheckTimeline with linearizability checked against a named model.
func CheckWithModel(m answers.Model, tl *timeline.Timeline, options Options) []Verdict {
	verdicts := CheckTimeline(tl, options)
	i := slices.IndexFunc(verdicts, func(v Verdict) bool { return v.Property == Linearizability })
	if i >= 0 && !m.Derived() {
		against := find(ofLock, Linearizability)
		against.check = m.Check
		verdicts[i] = checkProperty(tl, &against, options.WithDefaults())
		verdicts[i].Property = Linearizability
	}
	if tl.IsExternal {
		overruleByModel(m.ForHistory(tl, options), tl, options, verdicts)
	}
	return verdicts
}

// overruleByModel withdraws the violations of an external history that a linearization explains.
func overruleByModel(m answers.Model, tl *timeline.Timeline, options Options, verdicts []Verdict) {
	options.Properties = []Property{Linearizability}
	for i, v := range verdicts {
		stands := slices.ContainsFunc(v.Violations, func(x Violation) bool { return !m.Decides(x.Kind) })
		if v.Result != Violated || v.Property == Linearizability || stands {
			continue
		}
		if found := CheckWithModel(m, tl, options); len(found) == 0 || found[0].Result != Holds {
			return
		}
		verdicts[i] = findings.Pass("an order of the calls that fits the model explains every result")
		verdicts[i].Property = v.Property
	}
}
