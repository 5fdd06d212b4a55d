package source

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// Suite returns the scenarios of the suite for the locks of --in, or the one of this name; none = it has no such.
func (in *LockSource) Suite(name string) ([]*scenarios.Scenario, error) {
	all, err := in.Pkg.Suite(name)
	if err != nil {
		return nil, cli.Usage("--impl: %w", err)
	}
	return all, nil
}

// LoadScenario finds a scenario: in the suite of the locks of --in, or as scenarios.Load does. What a file omits is
// taken from those locks.
func (in *LockSource) LoadScenario(word string) (*scenarios.Scenario, error) {
	if len(in.chosen) > 0 && isFile(word) {
		return loadFor(word, in.chosen)
	}
	if in.Pkg == nil {
		scenario, err := scenarios.Load(word)
		named := func(s *scenarios.Scenario) bool { return s.Name == word }
		if err != nil && !isFile(word) && slices.ContainsFunc(WholeSuite(word), named) {
			return in.loadFromSuite(word)
		}
		return scenario, err
	}
	if own, err := in.Suite(word); err != nil {
		return nil, err
	} else if len(own) > 0 {
		return own[0], nil
	}
	scenario, err := scenarios.Load(word)
	if err != nil && !isFile(word) {
		var names []string
		for _, s := range in.Pkg.Locks[0].Suite() {
			names = append(names, s.Name)
		}
		return nil, fmt.Errorf("%w; the suite has %s", err, strings.Join(names, ", "))
	}
	return scenario, err
}

// explainingArguments refuses a lock or a saved run in place of a scenario. The one would be taken for a missing file,
// and the other for invalid YAML.
func explainingArguments(
	in *LockSource, run func(*cobra.Command, []string) error,
) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		for _, arg := range args {
			switch {
			case cmd.Flags().Lookup("impl") == nil: // the command takes no scenarios
			case in.isLock(arg):
				return cli.Usage("%s is a lock: write --impl %[1]s", arg)
			case isFile(arg) && search.IsSavedRun(arg):
				return cli.Usage("%s is a saved run and not a scenario: write %s replay %s", arg, cli.ProgramName(),
					visible.Shell(arg))
			}
		}
		return run(cmd, args)
	}
}

// isLock reports whether a word begins a list of locks, and is neither a file nor the name of a scenario.
func (in *LockSource) isLock(word string) bool {
	first, _, _ := strings.Cut(word, ",")
	name, _, _ := strings.Cut(first, ":")
	_, noFile := os.Stat(word)
	if noFile == nil || !isFile(name) {
		return false
	}
	_, err := in.Locks.Catalogue().Lookup(name)
	return err == nil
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
			return nil, cli.Usage("%s takes its servers or lease from the lock, and those of %s and %s differ; state them in "+
				"the file, or name one lock with --impl", file, locks[0].Name, lock.Name)
		}
	}
	return first, nil
}

// CheckFit refuses a lock of --in that fits none of the scenarios, and a scenario that fits none of the locks. A
// campaign would leave them out.
func (in *LockSource) CheckFit(c *campaign.Campaign) error {
	if len(in.chosen) == 0 {
		return nil
	}
	fits := func(some []*scenarios.Scenario, locks []string) error {
		part := campaign.Campaign{Scenarios: some, Implementations: locks, Locks: c.Locks}
		if rows, err := part.Size(); rows > 0 || err != nil {
			return err
		}
		why := runner.Check(runner.Setup{Scenario: some[0], Implementation: locks[0], Locks: c.Locks, Seed: 1})
		return &cli.ExitError{Code: cli.ExitNothingRan, Message: fmt.Sprintf(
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

// ScenarioFor finds a scenario for one lock: as loadScenario does, or for a lock that comes with picklock in the suite.
// Beside locks of --in that has their lease. A file without a server has the lock's.
func (in *LockSource) ScenarioFor(word, lock string) (*scenarios.Scenario, error) {
	lease := suiteLease
	if in.Pkg != nil {
		i := slices.IndexFunc(in.Pkg.Locks, func(d campaign.Description) bool { return d.Name == lock })
		if lease = in.Pkg.Locks[0].Lease; i >= 0 && isFile(word) {
			return in.Pkg.Locks[i].Load(word)
		} else if i >= 0 {
			return in.LoadScenario(word)
		}
	}
	entry, err := in.Locks.Catalogue().Lookup(lock)
	if err != nil {
		return nil, err
	}
	var omitted time.Duration // the lease of a file that states none
	if in.Pkg != nil {
		omitted = lease
	}
	scenario, err := scenarios.LoadFor(word, impl.Entry{Backend: entry.Backend}, 1, omitted)
	if err == nil {
		return scenario, nil
	}
	// A measurement needs no black box, which would cost it the direct transport.
	for _, s := range scenarios.SuiteMatching(word, entry, ServersOf(entry), lease) {
		if s.Name == word {
			return s, nil
		}
	}
	return nil, err
}

// WholeSuite has the scenarios of the suite for any lock whose names contain a text. Each is fitted to the simplest
// lock that it applies to.
func WholeSuite(part string) (all []*scenarios.Scenario) {
	add := func(suite []*scenarios.Scenario) {
		for _, s := range suite {
			if !slices.ContainsFunc(all, func(other *scenarios.Scenario) bool { return other.Name == s.Name }) {
				all = append(all, s)
			}
		}
	}
	every := impl.Guarantees{Renewed: true, Reentrant: true, CleansUp: true, Fair: true, SharedHandle: true, Extends: true}
	readers, permits, keys, cluster := every, every, every, every
	readers.ReadWrite, permits.Permits, keys.Keys, cluster.Cluster = true, 2, 2, true
	readers.Downgrades, readers.Queries, permits.PermitsPerCall = true, true, true
	keys.KeyPerCall, keys.LeasePerCall = true, true
	for _, g := range []impl.Guarantees{{}, every, cluster, readers, permits, keys} {
		for _, on := range []struct {
			backend string
			servers int
		}{{scenarios.RedisMachine, 1}, {scenarios.RedisMachine, 3}, {scenarios.ZooKeeperMachine, 1}} {
			lock := impl.Entry{Library: true, Backend: on.backend, Guarantees: g}
			if g.Cluster && (on.servers > 1 || on.backend != scenarios.RedisMachine) {
				continue
			}
			add(scenarios.SuiteMatching(part, lock, on.servers, time.Second))
		}
	}
	renewing := impl.Entry{Library: true, Backend: scenarios.RedisMachine, Guarantees: every}
	add(scenarios.SuiteMatching(part, renewing, 1, 10*time.Second)) // late-reply needs a longer lease
	slices.SortFunc(all, func(a, b *scenarios.Scenario) int { return strings.Compare(a.Name, b.Name) })
	return all
}
