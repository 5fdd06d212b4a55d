package runner

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// TestCorrectedVerdicts pins two runs that were once blamed: a retried release after a takeover, and answers that fit
// another order than the server's.
func TestCorrectedVerdicts(t *testing.T) {
	for _, test := range []struct {
		scenario, lock string
		seed           uint64
		property       checker.Property
	}{
		{"swarm", "redis/setnx-px", 1300, checker.ReleaseByOwner},
		{"reentry-after-expiry", "redis/getset", 1, checker.Linearizability},
	} {
		s, err := scenarios.Load(test.scenario)
		if err != nil {
			t.Fatal(err)
		}
		verdicts := mustRun(t, Setup{Scenario: s, Implementation: test.lock, Seed: test.seed}).Verdicts
		if v := verdicts[slices.Index(checker.Properties(), test.property)]; v.Result != checker.Holds {
			t.Errorf("%s: %v", test.scenario, v)
		}
	}
}

// TestServerOrderDecides checks that the order in which the servers worked is on record in most runs, so that nothing
// has to be searched for, and what the rest is.
func TestServerOrderDecides(t *testing.T) {
	by := map[string]int{}
	all := 0
	someRows(func(s *scenarios.Scenario, implementation string) {
		o := mustRun(t, Setup{Scenario: s, Implementation: implementation, Seed: 1, Trace: sim.HashOnly})
		for _, v := range o.Verdicts {
			if v.Property == checker.Linearizability && v.Result != checker.Unknown && !v.Skipped {
				all++
				for _, rung := range v.By {
					by[rung]++
				}
				if len(v.By) > 0 && !slices.Contains(v.By, "witness") {
					t.Logf("%s with %s: %v", s.Name, implementation, v.By)
				}
			}
		}
	})
	t.Log(by)
	if all == 0 || by["witness"] < all*2/3 {
		t.Errorf("the order of the server decides %d of %d runs: %v", by["witness"], all, by)
	}
}
