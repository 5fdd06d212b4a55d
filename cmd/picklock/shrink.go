package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// shrinkFlags are the flags of the commands that shrink.
type shrinkFlags struct {
	in     *source.LockSource
	budget time.Duration
	runs   int
}

// register adds the flags.
func (f *shrinkFlags) register(cmd *cobra.Command) {
	cmd.Flags().DurationVar(&f.budget, "shrink-budget", search.ShrinkTimeCap, "`time` limit for shrinking")
	cmd.Flags().IntVar(&f.runs, "shrink-runs", 0, "stop shrinking after `N` runs (default: after a million events)")
}

// check reports flags that make no sense.
func (f *shrinkFlags) check() error {
	if f.budget <= 0 {
		return cli.Usage("--shrink-budget %v: want a positive duration, such as 10s", f.budget)
	}
	if f.runs < 0 {
		return cli.Usage("--shrink-runs %d: want a number of runs, such as 500", f.runs)
	}
	return nil
}

// shrinkReplay shrinks the run of a replay file.
func (r *replayCommand) shrinkReplay(cmd *cobra.Command, name string) error {
	file, setup, err := r.in.Files().ReadReplay(name)
	if err != nil {
		return err
	}
	if file.Holds {
		return fmt.Errorf("replay %s: the run has no violation; there is nothing to shrink", name)
	}
	folder := name
	if info, err := os.Stat(name); err == nil && !info.IsDir() {
		folder = filepath.Dir(name)
	}
	folder = cli.BehindLatest(folder)
	out, err := cli.FreeFolder(cmd, filepath.Join(folder, cli.ShrunkFolder), cli.ClaimRun(cmd))
	if err != nil {
		return err
	}
	played, err := play(cmd, name, file, setup)
	if err != nil {
		return err
	}
	shrink := &search.Shrink{Setup: setup, Wanted: file.Wanted}
	if played.OtherPattern || played.Shows && file.Property == "" {
		shrink.Wanted = played.Choice.Wanted()
	}
	indexed := ""
	if !cmd.Flags().Changed("out") {
		indexed = cli.IndexedIn(folder)
	}
	return r.shrinking.shrink(cmd, shrink, name, out, indexed)
}

// shrink shrinks the run that has this name, within the budget, writes the folder of what is left and explains it.
func (f *shrinkFlags) shrink(cmd *cobra.Command, shrink *search.Shrink, name, folder, indexed string) error {
	spent, cancel := context.WithTimeout(cmd.Context(), f.budget)
	defer cancel()
	shrink.Enough, shrink.Runs = spent.Done(), f.runs
	p := save.NewProgress(cmd.ErrOrStderr(), "shrinking")
	shrink.Progress = func(now search.ShrinkProgress) {
		p.Show(quantity.Plural(now.Runs, "run") + ", " + now.Size.String())
	}
	shrunk, err := shrink.Run(new(testing.T))
	p.End()
	if errors.Is(err, search.ErrNotRepeated) {
		return cli.Fail(cli.ExitNotDeterministic, fmt.Sprintf("%s: %v; \"picklock replay\" shows details", name, err))
	} else if err != nil {
		return cli.Internal(fmt.Errorf("%s could not be shrunk: %w", name, err))
	}
	run := artifact.Shrunk(shrunk)
	run.ShrunkFrom = new(shrink.Setup.Seed)
	if err := save.WriteRun(folder, run, originOf(f.in, folder, indexed)); err != nil {
		return cli.Internal(err)
	}
	more := ""
	if !shrunk.Complete {
		more = "\n" + shrunk.Caveat()
	}
	out := cmd.OutOrStdout()
	fmt.Fprintf(out, "shrunk from %s to %s, in %s%s\n", shrunk.Before, shrunk.After, quantity.Plural(shrunk.Runs, "run"),
		more)
	writeCounterexample(f.in, out, run, folder)
	cli.WriteLine(out, "editable script: ", filepath.Join(folder, search.ScriptFile))
	return cli.Exit(cli.ExitViolation)
}
