package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/guest"
	"github.com/picklock-dev/picklock/internal/harness/kept"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// lockSource is where a command's locks come from. The zero value has the built-in ones.
type lockSource struct {
	pkg   *locktest.Package // of --in; nil = there is none
	locks *runner.Locks
	// chosen are the locks of --in that the command runs, once lookUp has been called.
	chosen []campaign.Description
	// onFailedTests is called instead of the command if failed tests have left no lock; it may be nil.
	onFailedTests func(*cobra.Command) error
	// unloadable says why the file of --in could not be loaded; nil if it was.
	unloadable *guest.LoadError
}

// takesPackage makes a command with the flag --in. Its lockSource is valid while it runs.
func takesPackage(newCommand func(*lockSource) *cobra.Command) *cobra.Command {
	in := &lockSource{}
	cmd := newCommand(in)
	p := &locktest.Package{Debug: cmd.Name() == "debug"}
	parse(cmd, &p.Clocks, "build", "with --in, the `build` of a Go lock: instrumented, with simulated clocks in package "+
		"time and deterministic goroutines, or plain (default instrumented)", readBuild)
	cmd.Flags().BoolVar(&p.Clocks, "machine-clocks", true, "former name of --build")
	cmd.Flags().Lookup("machine-clocks").Hidden = true
	cmd.Flags().StringVar(&p.Name, "in", "",
		"test the locks of this Go `package` (see picklock.Test), or of this file in another language")
	var guests guestFlags
	guests.add(cmd)
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := guests.check(p); err != nil {
			return err
		}
		chosen := cmd.Flags().Changed("build") || cmd.Flags().Changed("machine-clocks")
		if !cmd.Flags().Changed("in") && chosen {
			return usage("--build needs --in")
		} else if !cmd.Flags().Changed("in") {
			return run(cmd, args)
		}
		if len(args) == 1 && !chosen {
			_, build, _ := search.LockOf(args[0]) // the command itself reports a file that it cannot read
			p.Clocks = build != locktest.Plain
		}
		signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // else "| head" would end the process and leave files behind
		defer p.Close()
		in.pkg = p
		if err := guests.open(cmd.Context(), p, cmd.ErrOrStderr()); cmd.Context().Err() != nil {
			return &exitError{exitUnknown, "interrupted"}
		} else if err != nil {
			in.unloadable, _ = errors.AsType[*guest.LoadError](err)
			if err = fmt.Errorf("--in %s: %w", p.Name, err); len(in.failedTests()) > 0 && in.onFailedTests != nil {
				err = errors.Join(err, in.onFailedTests(cmd))
			}
			return err
		}
		for _, note := range p.Notes() {
			writeLine(cmd.ErrOrStderr(), "note: ", note)
		}
		in.locks = p.Catalogue
		return run(cmd, args)
	}
	return cmd
}

func readBuild(text string) (instrumented bool, _ error) {
	if text = strings.ToLower(text); text != locktest.Instrumented && text != locktest.Plain {
		return false, fmt.Errorf("want %s or %s", locktest.Instrumented, locktest.Plain)
	}
	return text == locktest.Instrumented, nil
}

// described are the locks of --in.
func (in *lockSource) described() []campaign.Description {
	if in.pkg == nil {
		return nil
	}
	return in.pkg.Locks
}

// files reads the saved runs of these locks.
func (in *lockSource) files() search.Files { return search.Files{Locks: in.locks} }

// writeCrash reports the first seed in which a lock cost its worker, and whether there was one.
func (in *lockSource) writeCrash(out io.Writer, crash *kept.Crash) bool {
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
			words = append(words, "--build", locktest.Plain)
		}
	}
	return visible.Shell(words...)
}
