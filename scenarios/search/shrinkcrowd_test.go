package search

import (
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func TestCrowdIsRemovedInFewRuns(t *testing.T) {
	long.ForChange(t)
	long.SkipUnderRace(t)
	file := t.TempDir() + "/crowd.yaml"
	writeTestFile(t, file, `name: crowd
lock: {lease: 200ms}
clients: 100
program:
  c1: [lock, work 1s, unlock]
  c70: [wait 300ms, lock, work 10ms, unlock]
  others: [wait 50ms, try, unlock]
until: 2s
`)
	shrink := firstShrink(t, file, "redis/getset", runner.Wanted{Property: checker.MutualExclusion}, "")
	shrink.Runs = 10
	if shrunk := mustShrink(t, shrink); shrunk.Setup.Scenario.Clients != 2 {
		t.Errorf("%d machines are left, with %v", shrunk.Setup.Scenario.Clients, shrunk.After)
	}
}
