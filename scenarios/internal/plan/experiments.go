package plan

import (
	"cmp"
	"slices"
	"time"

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

// KeyExperiment has a holder make a call, and a rival wait for its cue to make the same. If the call is a later one, a
// third machine has made the job's first call before.
func KeyExperiment(
	like *scenarios.Scenario, entry impl.Entry, call, holder, rival string, later bool,
) (*scenarios.Scenario, error) {
	s := experiment(like, entry)
	if later {
		s.call(Holder, s.gap)
		s.add(holder, wait(s.lease/4))
	}
	s.heal, s.until, s.ownCall, s.rivalCall = s.horizon, s.horizon, call, call
	s.call(holder, s.short)
	s.add(rival, wait(s.horizon))
	s.call(rival, s.short)
	d := &draft{Scenario: s.scenario, lock: s.lock}
	return d.Scenario, s.write(d, 0)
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
