package plan

import (
	"fmt"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
)

// unreachable lists the servers from which a plan cuts a machine for several leases.
func unreachable(s *scenarios.Scenario, plan faults.Plan, machine string) (servers []string) {
	for _, server := range s.Ensemble() {
		if slices.ContainsFunc(plan, func(f faults.Fault) bool {
			ends := []string{string(f.Link.From), string(f.Link.To)}
			return f.Kind == faults.Cut && f.For > s.Lease && server != machine &&
				slices.Contains(ends, machine) && slices.Contains(ends, server)
		}) {
			servers = append(servers, server)
		}
	}
	return servers
}

func TestEachServerIsIsolatedWithTheHolderOnEachSide(t *testing.T) {
	for server, members := range map[string]int{"redis": 2, "zookeeper": 3} {
		written, err := scenarios.Parse("test.yaml", []byte(`{name: test, server: `+server+`, clients: 2,
  conditions: replica-partition, heal: 5 leases, until: 6 leases, program: {others: [lock, work 1s, unlock]}}`))
		if err != nil {
			t.Fatal(err)
		}
		seen := map[string]bool{}
		for seed := uint64(1); seed <= 18; seed++ {
			s, plan, err := Concrete(written, impl.Guarantees{}, seed)
			if err != nil {
				t.Fatal(err)
			}
			minority := unreachable(s, plan, Rival)
			if len(minority) != 1 || len(unreachable(s, plan, minority[0])) != members-1 {
				t.Fatalf("%s, seed %d: the rival is not with the majority: %v", server, seed, plan)
			}
			seen[fmt.Sprint(minority, unreachable(s, plan, Actor))] = true
			if _, again, _ := Concrete(Fixed(s, plan), impl.Guarantees{}, seed); len(again) > 0 {
				t.Errorf("%s, seed %d: a saved case gets further faults: %v", server, seed, again)
			}
		}
		if len(seen) != 3*members {
			t.Errorf("%s: want three sides for each of %d servers, got %v", server, members, seen)
		}
	}
}
