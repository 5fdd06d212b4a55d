package faults

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// TestRedisKindsAreDrawnByName also guards stored scenarios: their "all" must keep drawing the same faults.
func TestRedisKindsAreDrawnByName(t *testing.T) {
	for _, text := range []string{"all", "all but pause"} {
		if kinds, _ := ParseKinds(text); slices.Max(kinds) != FailOver {
			t.Errorf("%q has %v", text, kinds)
		}
	}
	kinds, err := ParseKinds("evict, loading, oom, busy, delay expiry, migrate slots")
	if err != nil {
		t.Fatal(err)
	}
	pool := Swarm{
		Kinds: kinds, Clients: []string{"c1"}, Servers: []string{"redis"}, Horizon: time.Minute, Lease: time.Second,
	}
	drawn := map[Kind]bool{}
	for seed := range uint64(20) {
		plan := pool.Draw(func(kind string) Stream { return sim.NewStream(seed, kind) })
		if err := Validate(plan, []string{"c1", "redis"}); err != nil {
			t.Fatal(err)
		}
		for _, fault := range plan {
			drawn[fault.Kind] = true
		}
	}
	if len(drawn) != len(kinds) {
		t.Errorf("drawn: %v", drawn)
	}
}
