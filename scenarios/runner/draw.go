package runner

import (
	"slices"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/target"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
)

// drawn is what a seed has drawn besides its faults.
type drawn struct {
	origins []int // for each fault that was drawn from a template, which one; the swarm's follow
}

// describe tells the outcome where the faults of its plan came from.
func (d *drawn) describe(outcome *Outcome) { outcome.Origins = d.origins }

// draw settles the scenario's faults for the seed. Each template has a stream of its own, so that what the swarm leaves
// out moves no other.
func (r *run) draw() {
	off := map[faults.Kind]bool{}
	swarm := sim.NewStream(r.setup.Seed, "swarm")
	for i, template := range r.scenario.FaultsFor(r.expectation) {
		fault, in := template.Draw(sim.NewStream(r.setup.Seed, "fault/"+template.String()))
		if kind := template.Low().Kind; r.setup.Strategy == strategy.Swarm {
			if _, known := off[kind]; !known {
				off[kind] = swarm.Chance(1, 2)
			}
			in = in && !off[kind]
		}
		if in {
			r.setup.Plan = append(r.setup.Plan, fault)
			r.drawn.origins = append(r.drawn.origins, i)
		}
	}
	r.setup.Plan = append(r.setup.Plan, r.swarm()...)
	r.setup.Plan = append(r.setup.Plan, r.targeted()...)
}

// swarm draws what the scenario's pool adds to the plan.
func (r *run) swarm() faults.Plan {
	pool := faults.Swarm{
		Kinds: r.scenario.Swarm, Servers: r.scenario.ServerMachines(), Horizon: r.scenario.Heal, Lease: r.scenario.Lease,
	}
	if r.scenario.Server == scenarios.ZooKeeperMachine && r.scenario.Replicas > 0 {
		pool.Servers, pool.Ensemble = r.scenario.Ensemble(), true
	}
	pool.Kinds = slices.DeleteFunc(slices.Clone(pool.Kinds), func(k faults.Kind) bool { // what there is nothing for
		return k == faults.ExpireSession && r.scenario.Server != scenarios.ZooKeeperMachine ||
			k == faults.FailOver && r.scenario.Replicas == 0
	})
	for i := 1; i <= r.scenario.Clients; i++ {
		pool.Clients = append(pool.Clients, scenarios.Client(i))
	}
	return pool.Draw(func(kind string) faults.Stream { return sim.NewStream(r.setup.Seed, "swarm/"+kind) })
}

// targeted draws the seed's cell of the fault-by-role table.
func (r *run) targeted() faults.Plan {
	s := r.scenario
	return target.Table{
		Roles: s.Targets, Servers: s.ServerMachines(), Lease: s.Lease,
		ZooKeeper: s.Server == scenarios.ZooKeeperMachine, Replicas: s.Replicas > 0, Production: s.Production,
	}.Draw(r.setup.Seed, sim.NewStream(r.setup.Seed, "target"))
}
