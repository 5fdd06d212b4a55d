package runner_test

import (
	"fmt"
	"testing"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func TestEnsembleRecordsNoFaultOfRedis(t *testing.T) {
	for fault, want := range map[string]int{
		"misconf zookeeper for 1s": 0, "evict * on zookeeper": 0, "roll back zookeeper by 1s": 0, "fail over zookeeper": 1,
	} {
		s, err := scenarios.Parse("test.yaml", fmt.Appendf(nil, `{name: test, server: zookeeper, replicas: 2, clients: 1,
  program: {c1: [lock, work 2s, unlock]}, until: 3s, faults: "%s at 1s"}`, fault))
		if err != nil {
			t.Fatal(err)
		}
		o, err := runner.Finish(t, runner.Setup{Scenario: s, Implementation: "zk/fair-repaired", Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		if got := len(impact.In(o.Timeline.History)); got != want {
			t.Errorf("%s: the history has %d faults, want %d", fault, got, want)
		}
	}
}
