package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// compareRuns shows the first event at which two runs part, and what led to it.
func compareRuns(in *source.LockSource, out io.Writer, name, against string) error {
	one, err := traceOf(in, name)
	if err != nil {
		return err
	}
	other, err := traceOf(in, against)
	if err != nil {
		return err
	}
	if difference := sim.FirstDifference(one, other); difference != "" {
		fmt.Fprintf(out, "one run:   %s\nthe other: %s\n%s\n", name, against, difference)
		return cli.Exit(cli.ExitViolation)
	}
	fmt.Fprintf(out, "the runs are the same: %s\n", quantity.Plural(len(one.Entries), "event"))
	return nil
}

// traceOf finds the trace of a run: a file, or what comes out when the run is run.
func traceOf(in *source.LockSource, name string) (*sim.Trace, error) {
	file := name
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		file = filepath.Join(name, cli.TraceFile)
	}
	if strings.EqualFold(filepath.Ext(file), filepath.Ext(cli.TraceFile)) {
		if f, err := textfile.Open(file, textfile.MaxHistory()); err == nil {
			defer f.Close()
			trace, err := sim.ReadJSONL(textfile.NewReader(f))
			if err != nil {
				return nil, fmt.Errorf("trace %s: %w", file, err)
			}
			return trace, nil
		} else if file == name || !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("trace %s: %w", file, err)
		}
	}
	setup, err := in.Files().ReadSetup(name)
	if err != nil {
		return nil, err
	}
	setup.Trace = sim.Full
	outcome, err := runner.Finish(new(testing.T), setup)
	if err != nil {
		return nil, cli.Internal(fmt.Errorf("%s: %w", name, err))
	}
	return &outcome.Trace, nil
}
