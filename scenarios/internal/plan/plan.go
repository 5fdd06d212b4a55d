// Package plan is the first stage of a run: it turns a scenario and a seed into a concrete case. It runs no simulation.
//
// Faults are drawn in three ways, each from random streams of its own: from the scenario's templates, from its swarm,
// and from the fault-by-role table. The names of the streams are part of every seed.
//
// Before that, Concrete gives a seed its conditions, and the workload of a scenario that has none of its own.
package plan

import (
	"slices"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
)

// Case is what a seed makes of a scenario's faults.
type Case struct {
	// Faults are those of the templates, then those of the swarm, then those of the fault-by-role table.
	Faults faults.Plan
	// Templates has, for each fault that was drawn from a template, the index of that template.
	Templates []int
	// Swarmed and Targeted count the faults from the swarm and from the table.
	Swarmed, Targeted int
}

// Draw returns the case of a seed. The strategy is the seed's own, not strategy.Mixed.
func Draw(s *scenarios.Scenario, e scenarios.Expectation, seed uint64, strategyName string) Case {
	var c Case
	c.Faults, c.Templates = fromTemplates(s.FaultsFor(e), seed, strategyName == strategy.Swarm)
	swarmed, targeted := fromSwarm(s, seed), fromTable(s, seed)
	c.Faults = append(append(c.Faults, swarmed...), targeted...)
	c.Swarmed, c.Targeted = len(swarmed), len(targeted)
	return c
}

// Fixed returns a copy of the scenario that draws nothing: every seed has exactly these faults, and no strategy.
func Fixed(s *scenarios.Scenario, plan faults.Plan) *scenarios.Scenario {
	fixed := *s
	fixed.Faults, fixed.Swarm, fixed.Targets, fixed.Strategy = nil, nil, nil, ""
	fixed.Aim = false // it would move these faults
	for _, fault := range plan {
		fixed.Faults = append(fixed.Faults, faults.Fixed(fault))
	}
	fixed.Implementations = slices.Clone(s.Implementations)
	for i := range fixed.Implementations {
		fixed.Implementations[i].Faults = nil
	}
	return &fixed
}

// fromTemplates gives each template a stream of its own, so that leaving one out moves no other. With thin, each kind
// of fault is left out with even odds.
func fromTemplates(templates []faults.Template, seed uint64, thin bool) (plan faults.Plan, origins []int) {
	off := map[faults.Kind]bool{}
	swarm := sim.NewStream(seed, "swarm")
	for i, template := range templates {
		fault, in := template.Draw(sim.NewStream(seed, "fault/"+template.String()))
		if thin {
			kind := template.Low().Kind
			if _, known := off[kind]; !known {
				off[kind] = swarm.Chance(1, 2)
			}
			in = in && !off[kind]
		}
		if in {
			plan, origins = append(plan, fault), append(origins, i)
		}
	}
	return plan, origins
}

func fromSwarm(s *scenarios.Scenario, seed uint64) faults.Plan {
	if len(s.Swarm) == 0 {
		return nil
	}
	pool := faults.Swarm{Servers: s.ServerMachines(), Horizon: s.Heal, Lease: s.Lease}
	if s.Server == scenarios.ZooKeeperMachine && s.Replicas > 0 {
		pool.Servers, pool.Ensemble = s.Ensemble(), true
	}
	has := s.Topology()
	if s.Server == scenarios.RedisMachine {
		has |= faults.WithCluster // the lock decides that, and not the scenario
	}
	pool.Kinds = slices.DeleteFunc(slices.Clone(s.Swarm), func(k faults.Kind) bool { return k.Needs()&^has != 0 })
	for i := 1; i <= s.Clients; i++ {
		pool.Clients = append(pool.Clients, scenarios.Client(i))
	}
	return pool.Draw(func(kind string) faults.Stream { return sim.NewStream(seed, "swarm/"+kind) })
}

func fromTable(s *scenarios.Scenario, seed uint64) faults.Plan {
	return targets{
		roles: s.Targets, servers: s.ServerMachines(), lease: s.Lease, topology: s.Topology(), production: s.Production,
	}.draw(seed, sim.NewStream(seed, "target"))
}
