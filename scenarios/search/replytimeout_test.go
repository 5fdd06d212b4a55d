package search

import (
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func TestPassingRunFromBeforeTheReplyTimeoutKeepsItsHash(t *testing.T) {
	s, err := scenarios.Load("zk-stalled-client")
	if err != nil {
		t.Fatal(err)
	}
	const released = 0x8640b12bcec5cae0 // by 3066aaff
	saved := Replay{Hash: released, Holds: true, Wanted: runner.Wanted{Property: checker.MutualExclusion}}
	played, err := saved.Play(t, runner.Setup{Scenario: s, Implementation: "zk/fair-repaired", Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	if !played.Same || played.Shows {
		t.Errorf("the hash is %x, and the violation shows: %v", played.Hash, played.Shows)
	}
}
