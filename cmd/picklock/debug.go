package main

import (
	"errors"
	"fmt"
	"os/exec"
	"testing"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

func newDebug(in *source.LockSource) *cobra.Command {
	step := 0
	cmd := &cobra.Command{
		Use:   "debug FILE|DIRECTORY --in PACKAGE",
		Short: "Replay a run of a Go lock under Delve",
		Long: `Debug prints the counterexample of a saved run, replays the run under Delve and
stops at one of its steps. There is no watchdog, and stepping does not change
the run. The command dlv must be in PATH.`,
		Example: "  picklock debug picklock-out/cut-holding/TestLock/seed-1 --in . --step 3",
		Args:    cli.OneArgument("one replay file or script, or a directory with a replay file"),
		PreRunE: func(cmd *cobra.Command, _ []string) error {
			if !cmd.Flags().Changed("in") {
				return cli.Usage("name the package of the lock's test with --in")
			}
			if _, err := exec.LookPath("dlv"); err != nil {
				return errors.New("dlv is not in PATH: go install github.com/go-delve/delve/cmd/dlv@latest")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error { return debugRun(in, cmd, args[0], step) },
	}
	cmd.Flags().IntVar(&step, "step", 0, "stop at step `N` of the counterexample (default at the start of the run)")
	return cmd
}

func debugRun(in *source.LockSource, cmd *cobra.Command, name string, step int) error {
	setup, err := in.Files().ReadSetup(name)
	if err != nil {
		return err
	}
	setup.Trace = sim.Full
	outcome, err := cli.UntilInterrupted(cmd.Context(), func() (*runner.Outcome, error) {
		return runner.Finish(new(testing.T), setup)
	})
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	stops := []locktest.Stop{{}}
	if choice, fails := outcome.Find(runner.Wanted{}); fails {
		story := artifact.Story(outcome, choice)
		fmt.Fprintln(cmd.OutOrStdout(), story)
		for _, s := range story.Steps {
			stop := locktest.Stop{At: s.Time, Machine: s.Machine, File: s.Source.File, Line: s.Source.Line}
			if s.Command != "" {
				stop.At = s.Sent
			}
			stops = append(stops, stop)
		}
	}
	if step < 0 || step >= len(stops) {
		return cli.Usage("--step %d: the counterexample of this run has %d steps", step, len(stops)-1)
	}
	delve, err := in.Pkg.Delve(setup, stops[step])
	if err != nil {
		return err
	}
	delve.Stdin, delve.Stdout, delve.Stderr = cmd.InOrStdin(), cmd.OutOrStdout(), cmd.ErrOrStderr()
	if err := delve.Run(); err != nil {
		return cli.Internal(fmt.Errorf("dlv: %w", err))
	}
	return nil
}
