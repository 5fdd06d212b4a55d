package main

import (
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/internal/harness/kept"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/internal/visible"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// lockSource is where a command's locks come from. The zero value has the built-in ones.
type lockSource struct {
	pkg   *locktest.Package // of --in; nil = there is none
	locks *runner.Locks
}

// takesPackage makes a command with the flag --in. Its lockSource is valid while it runs.
func takesPackage(newCommand func(*lockSource) *cobra.Command) *cobra.Command {
	in := &lockSource{}
	cmd := newCommand(in)
	p := &locktest.Package{Debug: cmd.Name() == "debug"}
	cmd.Flags().BoolVar(&p.Clocks, "machine-clocks", true,
		"with --in, use the instrumented build: simulated clocks in package time, deterministic goroutines")
	cmd.Flags().StringVar(&p.Name, "in", "",
		"test the locks of this Go `package` (see picklock.Test), or of this file in another language")
	var guests guestFlags
	guests.add(cmd)
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := guests.check(p); err != nil {
			return err
		}
		if !cmd.Flags().Changed("in") && cmd.Flags().Changed("machine-clocks") {
			return usage("--machine-clocks needs --in")
		} else if !cmd.Flags().Changed("in") {
			return run(cmd, args)
		}
		if len(args) == 1 && !cmd.Flags().Changed("machine-clocks") {
			_, build, _ := search.LockOf(args[0]) // the command itself reports a file that it cannot read
			p.Clocks = build != locktest.Plain
		}
		signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // else "| head" would end the process and leave files behind
		defer p.Close()
		if err := guests.open(cmd.Context(), p, cmd.ErrOrStderr()); cmd.Context().Err() != nil {
			return &exitError{exitUnknown, "interrupted"}
		} else if err != nil {
			return fmt.Errorf("--in %s: %w", p.Name, err)
		}
		for _, note := range p.Notes() {
			writeLine(cmd.ErrOrStderr(), "note: ", note)
		}
		*in = lockSource{p, p.Catalogue}
		return run(cmd, args)
	}
	return cmd
}

// files reads the saved runs of these locks.
func (in *lockSource) files() search.Files { return search.Files{Locks: in.locks} }

// suite returns the scenarios of the suite for the locks of --in, or the one of this name; none = it has no such.
func (in *lockSource) suite(name string) ([]*scenarios.Scenario, error) {
	all, err := in.pkg.Suite(name)
	if err != nil {
		return nil, usage("--impl: %w", err)
	}
	return all, nil
}

// loadScenario finds a scenario: in the suite of the locks of --in, or as scenarios.Load does.
func (in *lockSource) loadScenario(word string) (*scenarios.Scenario, error) {
	if in.pkg == nil {
		scenario, err := scenarios.Load(word)
		if err != nil && slices.ContainsFunc(wholeSuite(), func(s *scenarios.Scenario) bool { return s.Name == word }) {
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
	if err != nil && !strings.ContainsAny(word, "./\\") {
		var names []string
		for _, s := range in.pkg.Locks[0].Suite() {
			names = append(names, s.Name)
		}
		return nil, fmt.Errorf("%w; the suite has %s", err, strings.Join(names, ", "))
	}
	return scenario, err
}

// scenarioFor finds a scenario for one lock: as loadScenario does, or for a lock that comes with picklock in the suite.
// Beside locks of --in that has their lease.
func (in *lockSource) scenarioFor(word, lock string) (*scenarios.Scenario, error) {
	lease := time.Second
	if in.pkg != nil {
		if lease = in.pkg.Locks[0].Lease; slices.ContainsFunc(in.pkg.Locks, func(d campaign.Description) bool {
			return d.Name == lock
		}) {
			return in.loadScenario(word)
		}
	}
	scenario, err := scenarios.Load(word)
	if err == nil {
		return scenario, nil
	}
	entry, unknown := in.locks.Catalogue().Lookup(lock)
	if unknown != nil {
		return nil, unknown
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

// writeCrash reports the first seed in which a lock cost its worker, and whether there was one.
func (in *lockSource) writeCrash(out io.Writer, rows []*campaign.Row) bool {
	crash := kept.FirstCrash(rows)
	if crash != nil {
		fmt.Fprintf(out, "%s\nrun it again with: %s\n", crash,
			in.again("run", crash.Scenario.Word(), "--impl", crash.Implementation, "--seeds", fmt.Sprint(crash.Seed)))
	}
	return crash != nil
}

// again is the command line that runs something again.
func (in *lockSource) again(words ...string) string {
	words = append([]string{programName()}, words...)
	if in.pkg != nil {
		words = append(append(words, "--in", in.pkg.Name), in.pkg.Flags...)
		if !in.pkg.Clocks {
			words = append(words, "--machine-clocks=false")
		}
	}
	return visible.Shell(words...)
}
