package campaign

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func TestTallyCountsEachWayOfDrawing(t *testing.T) {
	// The lock has no renewal, so no targeted fault finds its request.
	s, err := scenarios.Parse("x.yaml", []byte(`{name: x, clients: 2, until: 5s, swarm: down, target: renewal,
program: {others: [lock for 1s, work 10ms, unlock, wait 200ms, repeat]},
faults: [pause c1 for 1ms at 1s, "pause c2 for 1ms on c2 before FLUSHALL"]}`))
	if err != nil {
		t.Fatal(err)
	}
	var sum Tally
	swarm := tally.Drawn{From: "swarm"}
	for seed := uint64(1); seed <= 6; seed++ {
		outcome, err := runner.Finish(t, runner.Setup{Scenario: s, Implementation: "redis/setnx-px", Seed: seed})
		if err != nil {
			t.Fatal(err)
		}
		one := tallyOf(seed, outcome, len(s.Faults))
		sum.join(&one)
		injected := -1 // the pause
		for _, strikes := range outcome.Strikes {
			injected += strikes
		}
		if planned := len(outcome.Plan) - 3; planned > 0 {
			swarm.Seeds++
			swarm.Idle += 1 - min(injected, 1)
			swarm.Planned += planned
			swarm.Injected += injected
		}
	}
	want := []tally.Drawn{
		{From: "faults", Seeds: 6, Planned: 12, Injected: 6}, swarm, {From: "target", Seeds: 6, Idle: 6, Planned: 6},
	}
	if !slices.Equal(sum.Drawn, want) || swarm.Injected == 0 {
		t.Errorf("got %+v, want %+v", sum.Drawn, want)
	}
}
