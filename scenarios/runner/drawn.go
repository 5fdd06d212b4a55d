package runner

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/sim"
)

// Concrete returns the scenario that the seed runs: for one that draws its cases or names conditions, a file with the
// workload and the settings. With the run's plan it makes the same run.
func (s *Setup) Concrete() *scenarios.Scenario {
	entry, err := s.Locks.lookup(s.Implementation)
	if err != nil {
		return s.Scenario
	}
	concrete, _, err := plan.Concrete(Enumerate(new(testing.T), *s), entry.Guarantees, s.Seed)
	if err != nil {
		return s.Scenario // a run reports the error
	}
	return concrete
}

// keepFixedLease lifts the long lease for a lock that ignores it. Its faults would be checked against the wrong lease.
func (c *testCase) keepFixedLease() {
	if c.footprint.Fixed && slices.Contains(c.scenario.Conditions, plan.LongLease) {
		lifted, _ := plan.Lift(plan.LongLease, c.scenario, c.setup.Plan, c.entry.Lease)
		c.use(lifted)
	}
}

// container is the identity that the scenario gives to the processes of all clients.
func container(s *scenarios.Scenario) (identity sim.Identity) {
	if s.PID == scenarios.SharedIdentity {
		identity.PID = 1
	}
	if s.Hostname == scenarios.SharedIdentity {
		identity.Hostname = "app"
	}
	return identity
}

// losesData reports whether a fault is the empty restart of the condition, which ends leases. Any other is not exempt.
func (r *run) losesData(fault faults.Fault) bool {
	return fault.Kind == faults.Restart && fault.Empty && slices.Contains(r.scenario.Conditions, plan.EmptyRestart)
}
