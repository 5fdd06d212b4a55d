package guest

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Unshared is the launch in which each machine loads the packages of File.Shared itself, except native code. It reports
// false if there are none, and for Java, whose machines have their own static fields anyway.
func (l Launch) Unshared() (Launch, bool) {
	if l.Language == "java" || l.Args[len(l.Args)-1] == "" {
		return l, false
	}
	l.Args = append(slices.Clone(l.Args), "unshared")
	return l, true
}

// Sample has the hash of one short run of each lock, job and leader loop of a file. A run that was cut off has none.
type Sample map[string]uint64

// samplePrograms make two machines contend.
var samplePrograms = map[kind]string{
	lockKind:   "[lock for 1 lease, work 0.02 leases, unlock, repeat 2]",
	jobKind:    "[run 1 short, repeat 2]",
	leaderKind: "[loop]",
}

// Sample makes those runs. Like any run of a guest's lock, it needs a worker process.
func (g *Guest) Sample() (Sample, error) {
	if g.launch.reusesFrameworks() { // what a run leaves in them shows in the next
		if _, err := g.sample(); err != nil {
			return nil, err
		}
	}
	return g.sample()
}

func (g *Guest) sample() (Sample, error) {
	sample := Sample{}
	for i, lock := range g.Locks {
		outcome, err := g.sampleRun(i)
		if err != nil {
			return nil, err
		}
		cutOff := func(e history.Event) bool { return e.F == history.Abort || e.F == history.Unsupported }
		if outcome.Err == nil && !slices.ContainsFunc(outcome.Timeline.Events, cutOff) {
			sample[lock.Entry.Name] = outcome.Hash
		}
	}
	return sample, nil
}

func (g *Guest) sampleRun(i int) (*runner.Outcome, error) {
	return runWorkload(g.Locks[i], fmt.Sprintf(
		"name: sample\nclients: 2\nprogram:\n  others: %s\nheal: 0s\nuntil: 3 leases\n",
		samplePrograms[g.declarations[i].kind]))
}

// runWorkload makes one run of a scenario, without experiments.
func runWorkload(lock Lock, text string) (*runner.Outcome, error) {
	setup, err := workloadSetup(lock, text)
	if err != nil {
		return nil, err
	}
	setup.WorkloadOnly = true
	return runner.Run(new(testing.T), setup)
}

func workloadSetup(lock Lock, text string) (runner.Setup, error) {
	s, err := scenarios.ParseFor("sample.yaml", []byte(text), lock.Entry, lock.Description.Servers,
		lock.Description.Lease)
	return runner.Setup{
		Scenario: s, Implementation: lock.Entry.Name, Locks: (*runner.Locks)(nil).With(lock.Entry), Seed: 1,
	}, err
}

// Covers reports whether this sample completes all runs that the shared one does. A package may not survive being
// loaded twice.
func (s Sample) Covers(shared Sample) bool {
	for name := range shared { // order-free: all must be there
		if _, complete := s[name]; !complete {
			return false
		}
	}
	return true
}

// Replaces reports whether the launch of this sample must be used in place of that of the shared one.
func (s Sample) Replaces(shared Sample) bool { return s.Covers(shared) && !maps.Equal(s, shared) }
