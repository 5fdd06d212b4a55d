package plan

import (
	"testing"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

// A shrunk run is saved as a scenario, which must not draw further faults in any of the three ways.
func TestFixedScenarioDrawsNothing(t *testing.T) {
	long.ForChange(t)
	for kind, suite := range suites() {
		for _, s := range suite {
			for _, e := range append(s.Implementations, scenarios.Expectation{}) {
				want := Draw(s, e, 1, "").Faults
				fixed := Fixed(s, want)
				e, _ = fixed.Expects(e.Implementation)
				if got := Draw(fixed, e, 4, strategy.ForSeed(fixed.Strategy, 4)).Faults; got.String() != want.String() {
					t.Errorf("%s, %s: got\n%swant\n%s", kind, s.Name, got, want)
				}
			}
		}
	}
}

func TestCaseSaysWhereEachFaultCameFrom(t *testing.T) {
	s, err := scenarios.Parse("x.yaml", []byte(`{name: x, clients: 2, program: {others: [lock, unlock]},
faults: [maybe 1/1000000 crash c1 at 1s, crash c2 at 1s], swarm: down, target: renewal}`))
	if err != nil {
		t.Fatal(err)
	}
	swarmed := 0
	for seed := uint64(1); seed <= 8; seed++ {
		c := Draw(s, scenarios.Expectation{}, seed, "")
		if len(c.Templates) != 1 || c.Templates[0] != 1 || c.Targeted != 1 || len(c.Faults) != 2+c.Swarmed {
			t.Fatalf("seed %d: %+v", seed, c)
		}
		for i, fault := range c.Faults {
			if fromSwarm := i >= 1 && i <= c.Swarmed; fromSwarm != (fault.Kind == faults.Down) {
				t.Errorf("seed %d: fault %d of %+v", seed, i, c)
			}
		}
		swarmed += c.Swarmed
	}
	if swarmed == 0 {
		t.Error("the swarm drew nothing")
	}
}
