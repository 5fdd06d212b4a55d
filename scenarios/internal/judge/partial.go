package judge

import (
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios/internal/final"
)

// withinWindow drops the verdicts that a run stopped in full flow cannot give. Its clients never let up, so an unfair
// lock must starve some, and the last calls have no time to end. A lock that is stuck is still reported.
func (c *Case) withinWindow(verdicts []checker.Verdict) []checker.Verdict {
	if !c.UnderLoad {
		return verdicts
	}
	for i, v := range verdicts {
		undecided := v.Result == checker.Unknown && !v.GaveUp && checker.Covers(checker.Liveness, v.Property)
		if undecided || v.Property == checker.Starvation || v.Property == checker.Recovery {
			verdicts[i] = checker.Verdict{
				Property: v.Property, Result: checker.Unknown, Skipped: true, Why: "the run was stopped under load",
			}
		}
	}
	return verdicts
}

// EndOfFirstViolations is when a history has shown the first violation of each final property that it violates.
func EndOfFirstViolations(h *history.History) (end time.Duration, violated bool) {
	for _, v := range onlyFinalViolations(checker.CheckTimeline(checker.NewTimeline(h), checker.RecordedOptions(h))) {
		if len(v.Violations) == 0 {
			continue
		}
		first := v.Violations[0]
		end, violated = max(end, first.To), true
		for _, index := range first.Events {
			end = max(end, h.Events[index-1].Time)
		}
	}
	return end, violated
}

// onlyFinalViolations drops the verdicts that a run which was cut short cannot give.
func onlyFinalViolations(verdicts []checker.Verdict) []checker.Verdict {
	for i, v := range verdicts {
		if !v.Skipped && (v.Result != checker.Violated || !final.Has(v.Property)) {
			verdicts[i] = checker.Verdict{Property: v.Property, Result: checker.Unknown, Why: "the run was cut short"}
		}
	}
	return verdicts
}
