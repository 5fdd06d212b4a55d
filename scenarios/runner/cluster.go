package runner

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/sim/redis"
)

// otherShards complete a cluster. The scenario's server is the shard that has the lock, so that its faults matter.
var otherShards = []string{"shard2", "shard3"}

// buildCluster makes the server one shard of a Redis Cluster.
func (r *redises) buildCluster() {
	groups, before := slices.Clone(r.groups), len(r.all)
	if groups == nil {
		groups = append(groups, redis.NewGroup(r.run.world, r.machines[0]))
	}
	for _, name := range otherShards {
		machines := []*redis.Machine{r.newMachine(name, 0)}
		for _, replica := range r.run.scenario.ReplicasOf(name) {
			machines = append(machines, r.newMachine(name+"."+replica, 0))
		}
		groups, r.shards = append(groups, redis.NewGroup(r.run.world, machines...)), append(r.shards, machines[0])
	}
	r.cluster, r.elsewhere = redis.NewCluster(r.run.lockSlot, groups...), r.all[before:]
	for _, g := range groups {
		r.seedNodes = append(r.seedNodes, g.Primary().Address())
	}
}

// finish tells the user of a cluster client that a standalone server cannot serve it.
func (r *redises) finish() {
	rec := &r.run.recording
	if (rec.Outcome.Err != nil || r.run.setup.Plan == nil || r.erred.Load()) && len(r.machines) > 0 &&
		!slices.ContainsFunc(r.machines, func(m *redis.Machine) bool { return !m.WantedCluster() }) {
		s, remedy := r.run.policy.subject, "set the option cluster"
		if !r.run.entry.Guest {
			remedy = "set Cluster in the " + s.Type
		}
		rec.Unsupported = cmp.Or(rec.Unsupported, "the "+s.Name+"'s client expects a Redis Cluster: "+remedy)
	}
}
