package judge

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly/verdict"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/scenarios/internal/outcome"
)

// furtherProperties are those that a measurement asks of the gate's checker. Mutual exclusion is among them only
// because bug patterns are found from its violations.
func furtherProperties(recorded []checker.Property) []checker.Property {
	if recorded == nil {
		recorded = checker.Properties()
	}
	return slices.DeleteFunc(recorded, func(p checker.Property) bool { return p == checker.Linearizability })
}

// addTableResults puts the five results before the further properties. Of a run that was cut short, only what it has
// violated is known.
func (rec *Recording) addTableResults() {
	o := rec.Outcome
	results, further := verdict.Of(o.Timeline), verdict.Without(o.Verdicts)
	if o.Timeline.Unsupported() != "" || o.Violates(checker.LockCode) {
		results = slices.DeleteFunc(results, func(v checker.Verdict) bool { return v.Result != checker.Violated })
	}
	o.Verdicts = append(results, further...)
	if !o.Violates(checker.MutualExclusion) { // the calls of the recovery check can have an overlap of their own
		o.Mechanisms = slices.DeleteFunc(o.Mechanisms, func(f mechanism.Finding) bool {
			return f.Property == checker.MutualExclusion
		})
		return
	}
	attachPatterns(o, results[0].Violations[0])
}

// attachPatterns makes the bug patterns that were found for an overlap explain its verdict, and puts them first.
func attachPatterns(o *outcome.Outcome, overlap checker.Violation) {
	isOther := func(process int) bool { return !slices.Contains(overlap.Processes, process) }
	var attached, others []mechanism.Finding
	for _, f := range o.Mechanisms {
		v := f.Violation
		if f.Property != checker.MutualExclusion || v.Kind != findings.KindOverlap || v.From != overlap.From ||
			slices.ContainsFunc(v.Processes, isOther) {
			others = append(others, f)
			continue
		}
		f.Violation = overlap
		attached = append(attached, f)
	}
	o.Mechanisms = append(attached, others...)
}
