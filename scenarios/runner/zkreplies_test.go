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
	for lock, want := range map[string]bool{"zk/fair-repaired": true, "zk/fair-repaired!stall-ignored": false} {
		entry, err := Lookup(lock)
		if err != nil {
			t.Fatal(err)
		}
		entry.Name = "zk/renamed"
		outcome, err := Run(t, Setup{Scenario: s, Implementation: entry.Name, Locks: global.With(entry), Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		if outcome.ReplyTimedOut != want {
			t.Errorf("%s under another name: ReplyTimedOut is %v, want %v", lock, outcome.ReplyTimedOut, want)
		}
	}
}
