package plan

import (
	"cmp"
	"slices"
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
	like *scenarios.Scenario, entry impl.Entry, call string, withRival bool, removed []string,
) (*scenarios.Scenario, faults.Plan, error) {
	s := experiment(like, entry)
	s.heal, s.until, s.ownCall, s.rivalCall = s.horizon, s.horizon, call, call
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

// Sequence has one machine make each of a job's calls twice, one at a time and without faults.
func Sequence(like *scenarios.Scenario, entry impl.Entry) (*scenarios.Scenario, error) {
	s := experiment(like, entry)
	for _, s.ownCall = range slices.Repeat(s.calls(), 2) {
		s.call(Actor, s.gap)
		s.add(Actor, wait(s.lease/2))
		s.until += s.horizon
	}
	d := &draft{Scenario: s.scenario, lock: s.lock}
	return d.Scenario, s.write(d, 0)
}

// SecondCall has the actor make a job's first call, and the rival make it again half a lease after that.
func SecondCall(like *scenarios.Scenario, entry impl.Entry) (*scenarios.Scenario, error) {
	s := experiment(like, entry)
	s.call(Actor, s.gap)
	s.add(Rival, wait(s.lease/2))
	s.call(Rival, s.gap)
	s.until = s.lease
	d := &draft{Scenario: s.scenario, lock: s.lock}
	return d.Scenario, s.write(d, 0)
}
