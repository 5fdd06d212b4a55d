package runner

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/sim/redis"
)

// replicate gives each server its replicas.
func (r *redises) replicate(names []string) {
	if r.run.scenario.Replicas == 0 {
		return
	}
	r.leaving = map[int]bool{}
	for i, name := range names {
		group := []*redis.Machine{r.machines[i]}
		for _, replica := range r.run.scenario.ReplicasOf(name) {
			group = append(group, r.newMachine(replica, i))
		}
		r.groups = append(r.groups, redis.NewGroup(r.run.world, group...))
	}
}

// failOver has a replica take the place of a server, and tells the fault which one and what it has not heard of. That
// happens in an event of its own: a reply that is about to leave leaves.
func (r *redises) failOver(server string, fault *faults.Fault) bool {
	i := slices.Index(r.run.scenario.ServerMachines(), server)
	if i < 0 || r.groups == nil || r.leaving[i] {
		return false
	}
	group, w := r.groups[i], r.run.world
	to, unheard := group.Successor(string(fault.Link.To))
	if to == nil {
		return false
	}
	if fault.Kept {
		unheard = 0
	}
	fault.Link.To, fault.By = faults.NodeRef(to.Node().Name()), unheard
	kept, goesOn := fault.Kept, min(fault.For, r.run.scenario.Heal-w.Now())
	r.leaving[i] = true
	w.At(w.Now(), func() {
		delete(r.leaving, i)
		ahead := to.Node().Wall().Sub(group.Primary().Node().Wall())
		r.run.recorder.allow(history.AllowSetBack, -ahead)
		r.run.promoteClock(group.Primary().Node(), to.Node())
		r.watcher.promoting(i, ahead, unheard > 0)
		r.run.observer.FailOver(server, group.Primary().Node().Name(), to.Node().Name())
		if slices.Contains(r.run.scenario.Conditions, plan.ReplicaPartition) {
			group.FailOverUnnoticed(to, kept, goesOn)
		} else {
			group.FailOver(to, kept, goesOn)
		}
		r.machines[i] = to
		r.watcher.restarted(to, i)
	})
	return true
}
