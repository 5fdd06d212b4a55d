package laws

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// The gate's linearizability, of all calls, knows what has ended a hold on the server, such as a removed node. So it
// can hold where that of the grants is violated. The overlap must then fail the gate, or be excused by name.
func TestGateFailsOrExcusesIllegalGrants(t *testing.T) {
	long.ForRelease(t)
	chance.Prepare(t)
	histories, illegal := 0, 0
	for _, s := range scenarios.Library() {
		for _, lock := range s.Implementations {
			for seed := uint64(1); seed <= 3; seed++ {
				setup := runner.Setup{Scenario: s, Implementation: lock.Implementation, Seed: seed}
				outcome, err := runner.Finish(t, setup)
				if err != nil {
					t.Fatalf("%s, %s, seed %d: %v", s.Name, lock.Implementation, seed, err)
				}
				histories++
				report := anomaly.Check(outcome.Timeline.History)
				if report.Linearizability().Violation == nil {
					continue
				}
				illegal++
				calls := verdictOn(outcome, checker.Linearizability)
				exclusion := verdictOn(outcome, checker.MutualExclusion)
				if calls.Result == checker.Violated {
					continue
				}
				t.Logf("%s, %s, seed %d: %s", s.Name, lock.Implementation, seed, exclusion)
				if exclusion.Result != checker.Violated && exclusion.Exempted == 0 {
					t.Errorf("%s, %s, seed %d passes without an excuse", s.Name, lock.Implementation, seed)
				}
			}
		}
	}
	t.Logf("%d of %d histories have grants that are not linearizable", illegal, histories)
	if illegal == 0 {
		t.Error("no history has tested the law")
	}
}

func verdictOn(outcome *runner.Outcome, p checker.Property) checker.Verdict {
	return outcome.Verdicts[slices.IndexFunc(outcome.Verdicts, func(v checker.Verdict) bool { return v.Property == p })]
}
