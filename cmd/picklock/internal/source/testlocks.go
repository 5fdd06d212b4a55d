package source

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/guest"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/internal/harness/testbuild"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// LockSource is where a command's locks come from. The zero value has the built-in ones.
type LockSource struct {
	Pkg   *locktest.Package // of --in; nil = there is none
	Locks *runner.Locks
	// chosen are the locks of --in that the command runs, once LookUp has been called.
	chosen []campaign.Description
	// named are the locks of --impl with their options.
	named []campaign.NamedLock
	// OnFailedTests is called instead of the command if failed tests have left no lock; it may be nil.
	OnFailedTests func(cmd *cobra.Command, exitCode int) error
	// unloadable says why the file of --in could not be loaded; nil if it was.
	unloadable *guest.LoadError
	// budget is that of the command, if it has the flag. It starts when the code is compiled.
	budget   *time.Duration
	compiled time.Time
}

// TakesPackage makes a command with the flag --in. Its LockSource is valid while it runs.
func TakesPackage(newCommand func(*LockSource) *cobra.Command) *cobra.Command {
	in := &LockSource{}
	cmd := newCommand(in)
	p := &locktest.Package{Clocks: true, Debug: cmd.Name() == "debug"}
	cli.Parse(cmd, &p.Clocks, "build",
		"with --in, the `build` of a Go lock: instrumented, with simulated clocks in package "+
			"time and deterministic goroutines, or plain (default instrumented)", readBuild)
	cmd.Flags().StringVar(&p.Name, "in", "",
		"test the locks of this Go `package` (see picklock.Test), or of this file in another language")
	var guests guestFlags
	guests.add(cmd)
	run := explainingArguments(in, cmd.RunE)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := guests.check(p); err != nil {
			return err
		}
		chosen := cmd.Flags().Changed("build")
		if !cmd.Flags().Changed("in") && chosen {
			return cli.Usage("--build needs --in")
		} else if !cmd.Flags().Changed("in") {
			return run(cmd, args)
		}
		if len(args) == 1 && !chosen {
			_, build, _ := search.LockOf(args[0]) // the command itself reports a file that it cannot read
			p.Clocks = build != testbuild.Plain
		}
		defer p.Close()
		in.Pkg = p
		if err := in.open(cmd, &guests); cmd.Context().Err() != nil {
			return cli.Fail(cli.ExitUnknown, "interrupted")
		} else if err != nil {
			return in.failToOpen(cmd, err)
		}
		for _, note := range p.Notes() {
			cli.WriteLine(cmd.ErrOrStderr(), "note: ", note)
		}
		in.Locks = p.Catalogue
		return run(cmd, args)
	}
	return cmd
}

// failToOpen has the command write a result, if there is a row for it.
func (in *LockSource) failToOpen(cmd *cobra.Command, err error) error {
	code := cli.ExitUsage
	in.unloadable, _ = errors.AsType[*guest.LoadError](err)
	if err = fmt.Errorf("--in %s: %w", in.Pkg.Name, err); errors.Is(err, errBudget) {
		code, err = cli.ExitNothingRan, cli.Fail(cli.ExitNothingRan, err.Error())
	}
	if errors.Is(err, testbuild.ErrNotLinked) {
		code, err = cli.ExitUnknown, cli.Fail(cli.ExitUnknown, "unknown: "+err.Error())
	}
	if len(in.FailedTests()) > 0 && in.OnFailedTests != nil {
		err = errors.Join(err, in.OnFailedTests(cmd, code))
	}
	return err
}

func readBuild(text string) (instrumented bool, _ error) {
	if text = strings.ToLower(text); text != testbuild.Instrumented && text != testbuild.Plain {
		return false, fmt.Errorf("want %s or %s", testbuild.Instrumented, testbuild.Plain)
	}
	return text == testbuild.Instrumented, nil
}

// Described are the locks of --in.
func (in *LockSource) Described() []campaign.Description {
	if in.Pkg == nil {
		return nil
	}
	return in.Pkg.Locks
}

// Files reads the saved runs of these locks.
func (in *LockSource) Files() search.Files { return search.Files{Locks: in.Locks} }

// WriteCrash reports the first seed in which a lock cost its worker, and whether there was one.
func (in *LockSource) WriteCrash(out io.Writer, crash *artifact.Crash) bool {
	if crash != nil {
		fmt.Fprintf(out, "%s\nrun it again with: %s\n", crash,
			in.Again("run", crash.Scenario.Word(), "--impl", in.Written(crash.Implementation, crash.Scenario),
				"--seeds", fmt.Sprint(crash.Seed)))
	}
	return crash != nil
}

// Again is the command line that runs something again.
func (in *LockSource) Again(words ...string) string {
	words = append([]string{cli.ProgramName()}, words...)
	if in.Pkg != nil {
		words = append(append(words, "--in", in.Pkg.Name), in.Pkg.Flags...)
		if !in.Pkg.Clocks {
			words = append(words, "--build", testbuild.Plain)
		}
	}
	return visible.Shell(words...)
}
