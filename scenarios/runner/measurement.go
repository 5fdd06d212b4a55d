package runner

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly/verdict"
	"github.com/picklock-dev/picklock/checker/mechanism"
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
func (rec *recording) addTableResults() {
	o := rec.outcome
	results, further := verdict.Of(rec.history), verdict.Without(o.Verdicts)
	if o.Timeline.Unsupported() != "" || o.violates(checker.LockCode) {
		results = slices.DeleteFunc(results, func(v checker.Verdict) bool { return v.Result != checker.Violated })
	}
	o.Verdicts = append(results, further...)
	if !o.violates(checker.MutualExclusion) { // the calls of the recovery check can have an overlap of their own
		o.Mechanisms = slices.DeleteFunc(o.Mechanisms, func(f mechanism.Finding) bool {
			return f.Property == checker.MutualExclusion
		})
	}
}

// stuckAfter is for how long a client must wait in vain to be stuck. The table allows for the longest timeouts of the
// client libraries. Clients with shorter ones need only the bound of a gate, which keeps a stuck run cheap.
func (r *run) stuckAfter() time.Duration {
	s := r.scenario
	allowances := r.bounds().Liveness - s.Grace
	return min(max(s.Grace, s.RecoveryBound())+allowances, max(s.Grace, tableRecoveryBound(s)))
}
