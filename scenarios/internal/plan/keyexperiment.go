package plan

import (
	"cmp"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
)

// Gap is the time in which a rival makes a whole call.
func Gap(like *scenarios.Scenario, entry impl.Entry) time.Duration {
	return experiment(like, entry).gap
}

// experiment starts a script that has only the servers of a scenario.
func experiment(like *scenarios.Scenario, entry impl.Entry) *script {
	s := &scenarios.Scenario{
		Name: "experiment", Server: like.Server, Servers: like.Servers, Lock: "job", Lease: cmp.Or(entry.Lease, like.Lease),
	}
	if s.Server == scenarios.ZooKeeperMachine {
		s.Lock = "/job"
	}
	e, _ := NewEnumeration(s, entry.Guarantees) // there is no survey to read
	return newScript(e)
}

// KeyExperiment has the actor work. With a rival, the actor is then frozen, some keys are removed and the rival calls.
func KeyExperiment(
	like *scenarios.Scenario, entry impl.Entry, withRival bool, removed []string,
) (*scenarios.Scenario, faults.Plan, error) {
	s := experiment(like, entry)
	s.heal, s.until = s.horizon, s.horizon
	if alone(s); withRival {
		s.inject("pause %s for %s in its section", Actor, s.heal)
		s.await(Rival, "in section of "+Actor)
		s.call(Rival, s.short)
	} else {
		s.add(Rival, wait(time.Nanosecond))
	}
	d := &draft{Scenario: s.scenario, lock: s.lock}
	err := s.write(d, 0)
	atWork := faults.When{{Moment: faults.InSection, Node: Actor, Nth: 1}}
	for _, server := range d.ServerMachines() {
		for _, key := range removed { // the grammar cannot write every name
			remove := faults.Fault{Kind: faults.RemovePath, Node: faults.NodeRef(server), Path: key, When: atWork}
			d.added = append(d.added, remove)
		}
	}
	return d.Scenario, d.added, err
}
