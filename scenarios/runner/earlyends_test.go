package runner

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
)

func TestOnlyFaultsThatEndAHoldOnZooKeeperExcuse(t *testing.T) {
	for fault, excuses := range map[string]bool{
		"expire session of c1 at 500ms":        true,
		"remove /lock/* on zookeeper at 500ms": true,
		"remove /lock on zookeeper at 1500ms":  false,
		"clock zookeeper step +1min at 500ms":  false,
	} {
		scenario, err := scenarios.Parse("test.yaml", []byte(`{name: test, server: zookeeper, lock: {name: /lock},
  clients: 1, program: {c1: [lock, work 1s, unlock, wait 1s]}, until: 3s, faults: "`+fault+`"}`))
		if err != nil {
			t.Fatal(err)
		}
		outcome, err := Finish(t, Setup{Scenario: scenario, Implementation: "zk/fair-repaired", Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		got := slices.ContainsFunc(outcome.Timeline.Events, func(e history.Event) bool {
			return e.F == history.LeaseClock && !e.Aside
		})
		if got != excuses || outcome.Strikes[0] != 1 {
			t.Errorf("%s: injected %d times, and ends leases: %v", fault, outcome.Strikes[0], got)
		}
	}
}
