package runner

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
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
		r.run.setBack += max(-ahead, 0)
		r.lose(server, ahead, unheard > 0)
		group.FailOver(to, kept, goesOn)
		r.machines[i] = to
		if r.run.policy.readsRecords {
			r.run.recorder.stored[i].machine = to
			r.run.recorder.stored[i].refresh(history.CommandRestart, nil)
		}
	})
	return true
}

// lose records by how much leases end early since another clock judges them, and that the new primary may not know of
// them. Of a built-in lock the records show it.
func (r *redises) lose(server string, ahead time.Duration, forgotten bool) {
	if r.run.policy.readsRecords {
		return
	}
	if forgotten {
		r.run.recorder.leasesEnd(server, r.run.scenario.Lease, faults.FailOver, history.CommandRestart)
	}
	if ahead > 0 {
		r.run.recorder.leasesEnd(server, ahead, faults.ClockStep, history.CommandRestart)
	}
}

// served is told of what a machine has done for clients whose lock nobody can read. What a primary grants after another
// has taken its place is worth nothing.
func (r *redises) served(machine *redis.Machine, server int, e redis.Executed) {
	if r.findsSlot {
		_, r.run.foresight.found = r.cluster.FirstWrite()
	}
	if r.groups != nil && machine != r.machines[server] && !slices.Contains(r.elsewhere, machine) && e.Changed() {
		r.lose(r.run.scenario.ServerMachines()[server], 0, true)
	}
	name := ""
	if len(r.machines) > 1 {
		name = r.run.scenario.ServerMachines()[server]
	}
	r.run.recorder.changedData(e, name)
}
