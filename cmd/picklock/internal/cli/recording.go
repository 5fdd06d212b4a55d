package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/foreign"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/panics"
	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/spacetime"
)

// RegisterHistoryFormat adds the flag --input-format.
func RegisterHistoryFormat(cmd *cobra.Command, format *foreign.Format) {
	Parse(cmd, format, "input-format",
		"`format` of the input: picklock, edn, json, atlasdb or jepsen-log (default auto)",
		foreign.ParseFormat)
}

// historyPath returns the history in a run's directory, or else name.
func historyPath(name string) string {
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		return filepath.Join(name, HistoryFile)
	}
	return name
}

// ReadRecording reads a history from a file, a run's directory or "-". It also returns a name for messages.
func ReadRecording(
	stdin io.Reader, name string, format foreign.Format, unit time.Duration,
) (*foreign.Recording, string, error) {
	in := textfile.Limit(stdin, textfile.MaxHistory())
	if name == "-" {
		name = "standard input"
	} else {
		name = historyPath(name)
		file, err := textfile.Open(name, textfile.MaxHistory())
		if err != nil {
			return nil, "", fmt.Errorf("%s: %w", name, err)
		}
		defer file.Close()
		in = file
	}
	recording, err := foreign.ReadInUnit(in, format, unit)
	if err != nil {
		return nil, "", fmt.Errorf("%s: %w", name, err)
	}
	return recording, name, nil
}

// ReadRun reads a run's directory with its verdicts, or a history in any format.
func ReadRun(cmd *cobra.Command, source string) (*reports.Run, error) {
	if historyPath(source) != source {
		return reports.ReadRun(source)
	}
	r, name, err := ReadRecording(cmd.InOrStdin(), source, foreign.Auto, 0)
	if err != nil {
		return nil, err
	}
	if r.Format != foreign.Picklock || r.Ignored != nil {
		for _, assumed := range r.Assumed.Texts() {
			WriteLine(cmd.ErrOrStderr(), "", name+": assumed: "+assumed)
		}
	}
	return &reports.Run{Timeline: checker.NewTimeline(&r.History)}, nil
}

// UntilInterrupted runs work that cannot be cancelled, and abandons it when ctx ends.
func UntilInterrupted[T any](ctx context.Context, work func() (T, error)) (T, error) {
	var result, none T
	done := make(chan error, 1)
	go func() {
		var err error
		defer func() {
			if cause := recover(); cause != nil {
				err = &ExitError{ExitInternal, panics.Describe(cause).Error()}
			}
			done <- err
		}()
		result, err = work()
	}()
	select {
	case err := <-done:
		return result, err
	case <-ctx.Done():
		return none, &ExitError{ExitUnknown, "interrupted"}
	}
}

// ReadTrace reads the named trace or, without a name, that of a run directory if it has one.
func ReadTrace(cmd *cobra.Command, run, name string) ([]spacetime.Entry, error) {
	if name == "" {
		name = filepath.Join(run, TraceFile)
		if _, err := os.Stat(name); err != nil {
			return nil, nil
		}
	}
	in := cmd.InOrStdin()
	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return nil, disk.Plain(err)
		}
		defer file.Close()
		in = file
	}
	trace, err := spacetime.ReadTrace(in)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return trace, nil
}
