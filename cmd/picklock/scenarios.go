package main

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// suite returns the scenarios of the suite for the locks of --in, or the one of this name; none = it has no such.
func (in *lockSource) suite(name string) ([]*scenarios.Scenario, error) {
	all, err := in.pkg.Suite(name)
	if err != nil {
		return nil, usage("--impl: %w", err)
	}
	return all, nil
}

// loadScenario finds a scenario: in the suite of the locks of --in, or as scenarios.Load does. What a file omits is
// taken from those locks.
func (in *lockSource) loadScenario(word string) (*scenarios.Scenario, error) {
	if len(in.chosen) > 0 && isFile(word) {
		return loadFor(word, in.chosen)
	}
	if in.pkg == nil {
		scenario, err := scenarios.Load(word)
		named := func(s *scenarios.Scenario) bool { return s.Name == word }
		if err != nil && !isFile(word) && slices.ContainsFunc(wholeSuite(), named) {
			err = usage("%s is a scenario of the suite for user-supplied locks: name the lock's package or file with --in", word)
		}
		return scenario, err
	}
	if own, err := in.suite(word); err != nil {
		return nil, err
	} else if len(own) > 0 {
		return own[0], nil
	}
	scenario, err := scenarios.Load(word)
	if err != nil && !isFile(word) {
		var names []string
		for _, s := range in.pkg.Locks[0].Suite() {
			names = append(names, s.Name)
		}
		return nil, fmt.Errorf("%w; the suite has %s", err, strings.Join(names, ", "))
	}
	return scenario, err
}

func isFile(word string) bool { return strings.ContainsAny(word, "./\\") }

// loadFor reads a scenario file for locks that must agree on what it omits.
func loadFor(file string, locks []campaign.Description) (first *scenarios.Scenario, err error) {
	for _, lock := range locks {
		s, err := lock.Load(file)
		if err != nil {
			return nil, err
		} else if first == nil {
			first = s
		} else if !bytes.Equal(first.Text, s.Text) {
			return nil, usage("%s takes its servers or lease from the lock, and those of %s and %s differ; state them in "+
				"the file, or name one lock with --impl", file, locks[0].Name, lock.Name)
		}
	}
	return first, nil
}

// checkFit refuses a lock of --in that fits none of the scenarios, and a scenario that fits none of the locks. A
// campaign would leave them out.
func (in *lockSource) checkFit(c *campaign.Campaign) error {
	if len(in.chosen) == 0 {
		return nil
	}
	fits := func(some []*scenarios.Scenario, locks []string) error {
		part := campaign.Campaign{Scenarios: some, Implementations: locks, Locks: c.Locks}
		if rows, err := part.Size(); rows > 0 || err != nil {
			return err
		}
		why := runner.Check(runner.Setup{Scenario: some[0], Implementation: locks[0], Locks: c.Locks, Seed: 1})
		return &exitError{exitNothingRan, fmt.Sprintf(
			"nothing ran: %v; correct the scenario, or choose locks with --impl", why)}
	}
	var err error
	for i := range c.Scenarios {
		err = cmp.Or(err, fits(c.Scenarios[i:i+1], c.Implementations))
	}
	for _, lock := range in.chosen {
		err = cmp.Or(err, fits(c.Scenarios, []string{lock.Name}))
	}
	return err
}

// scenarioFor finds a scenario for one lock: as loadScenario does, or for a lock that comes with picklock in the suite.
// Beside locks of --in that has their lease. A file without a server has the lock's.
func (in *lockSource) scenarioFor(word, lock string) (*scenarios.Scenario, error) {
	lease := time.Second
	if in.pkg != nil {
		i := slices.IndexFunc(in.pkg.Locks, func(d campaign.Description) bool { return d.Name == lock })
		if lease = in.pkg.Locks[0].Lease; i >= 0 && isFile(word) {
			return in.pkg.Locks[i].Load(word)
		} else if i >= 0 {
			return in.loadScenario(word)
		}
	}
	entry, err := in.locks.Catalogue().Lookup(lock)
	if err != nil {
		return nil, err
	}
	var omitted time.Duration // the lease of a file that states none
	if in.pkg != nil {
		omitted = lease
	}
	scenario, err := scenarios.LoadFor(word, impl.Entry{Backend: entry.Backend}, 1, omitted)
	if err == nil {
		return scenario, nil
	}
	servers := 1
	if entry.Servers {
		servers = 5
	}
	for _, s := range scenarios.Suite(entry, servers, lease) {
		if s.Name == word {
			return s, nil
		}
	}
	return nil, err
}
