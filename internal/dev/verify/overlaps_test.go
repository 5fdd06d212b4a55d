package verify_test

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/verify"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func TestOverlapsOfTheLibrary(t *testing.T) {
	long.ForChange(t)
	seeds := uint64(1)
	if long.IsRelease() {
		seeds = 3
	}
	runs, violated, excused := 0, 0, 0
	for _, s := range scenarios.Library() {
		for _, e := range s.Implementations {
			for seed := uint64(1); seed <= seeds; seed++ {
				o, err := runner.Finish(t, runner.Setup{Scenario: s, Implementation: e.Implementation, Seed: seed})
				if err == nil {
					err = verify.Overlaps(o)
				}
				if err != nil {
					t.Errorf("%s with %s, seed %d: %v", s.Name, e.Implementation, seed, err)
					continue
				}
				runs++
				if _, found := o.Find(runner.Wanted{Kind: findings.KindOverlap}); found {
					violated++
				} else if slices.ContainsFunc(o.Verdicts, func(v checker.Verdict) bool { return v.Exempted > 0 }) {
					excused++
				}
			}
		}
	}
	if t.Logf("%d runs agree: %d with a violation, %d with an excuse", runs, violated, excused); violated*excused == 0 {
		t.Error("the runs lack one of the two kinds of overlap")
	}
}
