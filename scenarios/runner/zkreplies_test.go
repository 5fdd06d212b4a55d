package runner

import (
	"testing"

	"github.com/picklock-dev/picklock/scenarios"
)

func TestReplyTimeoutFollowsTheLockAndNotItsName(t *testing.T) {
	s, err := scenarios.Load("zk-stalled-client")
	if err != nil {
		t.Fatal(err)
	}
	hashOf := func(lock, name string) uint64 {
		entry, err := Lookup(lock)
		if err != nil {
			t.Fatal(err)
		}
		entry.Name = name
		outcome, err := Run(t, Setup{Scenario: s, Implementation: name, Locks: global.With(entry), Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		return outcome.Hash
	}
	const with, without = "zk/fair-repaired", "zk/fair-repaired!stall-ignored"
	renamed := hashOf(with, "zk/renamed")
	if renamed != hashOf(with, with) || renamed == hashOf(without, "zk/renamed") {
		t.Errorf("under another name, %s must run as it does under its own, and not as %s", with, without)
	}
}
