package runner

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/anomaly"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
)

// helpsHolders reports whether a holder learns of a loss sooner than it would in production, as it does in a gate.
func helpsHolders(s *scenarios.Scenario) bool { return !s.Unexcused && !s.AsDeployed }

// checkGrantsAgainstExpiry gives an overlap the verdict on linearizability that it has in the table of compare.
//
// The checker's model relies on a gate's excuses to end a hold that has expired. Without them, it would reject a holder
// that merely outlasts its lease. Its verdict stays if it concerns another result, such as a wrong refusal.
func checkGrantsAgainstExpiry(h *history.History, verdicts []checker.Verdict) {
	overlapped := slices.ContainsFunc(verdicts, func(v checker.Verdict) bool {
		return v.Property == checker.MutualExclusion && v.Result == checker.Violated
	})
	i := slices.IndexFunc(verdicts, func(v checker.Verdict) bool { return v.Property == checker.Linearizability })
	if !overlapped || i < 0 || verdicts[i].Disagreement {
		return
	}
	isOtherResult := func(v checker.Violation) bool { return v.Kind != checker.KindIllegalAcquire }
	if slices.ContainsFunc(verdicts[i].Violations, isOtherResult) {
		return
	}
	report := anomaly.Check(h)
	if result := report.Linearizability(); result.Checked {
		verdicts[i] = linearizabilityVerdict(result.Violation)
	}
}

// linearizabilityVerdict takes the overlap that no expiry explains, or nil.
func linearizabilityVerdict(illegal *anomaly.Anomaly) checker.Verdict {
	verdict := checker.Verdict{
		Property: checker.Linearizability, Result: checker.Holds, By: []string{checker.ByPorcupine},
		Why: "one lock whose holds can expire can have given these grants",
	}
	if illegal == nil {
		return verdict
	}
	v := checker.Violation{
		Kind: checker.KindIllegalAcquire, Key: illegal.Events[0].Key, From: illegal.From, To: illegal.From,
	}
	for _, grant := range slices.Backward(illegal.Events) { // a violation names the later client first
		v.Events = append(v.Events, grant.Index)
		v.Processes = append(v.Processes, grant.Process)
		v.Nodes = append(v.Nodes, grant.Node)
	}
	slices.Sort(v.Events)
	v.Text = fmt.Sprintf("no expiry explains that %s held %s at %s", quantity.List(v.Nodes), v.Key,
		quantity.Seconds(v.From))
	verdict.Result, verdict.Why, verdict.Violations, verdict.Found = checker.Violated, v.Text, []checker.Violation{v}, 1
	return verdict
}
