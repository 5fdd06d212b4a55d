package runner

import (
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
)

// A release that was answered with LOADING or BUSY must not leave the handle holding.
func TestBuiltInLocksRecoverFromErrorReplies(t *testing.T) {
	long.ForChange(t)
	for lock, servers := range map[string]string{
		"redis/setnx-px": "1", "redis/getset-repaired": "1", "redis/pubsub": "1", "redis/redlock": "3",
	} {
		scenario, err := scenarios.Parse("test.yaml",
			[]byte(`{name: test, lock: {lease: 1s}, clients: 3, servers: `+servers+`,
  program: {others: [wait 2..200ms, lock for 8s, write, work 20..300ms, unlock, repeat]},
  faults: loading server for 10..1500ms before release of c1, swarm: "oom, busy, delay expiry",
  heal: 4s, until: 8s, grace: 5s}`))
		if err != nil {
			t.Fatal(err)
		}
		for seed := range uint64(15) {
			outcome, err := Finish(t, Setup{Scenario: scenario, Implementation: lock, Seed: seed})
			if err != nil {
				t.Fatal(err)
			}
			if choice, violated := outcome.Find(Wanted{}); violated {
				t.Errorf("%s, seed %d: %+v", lock, seed, choice)
			}
		}
	}
}
