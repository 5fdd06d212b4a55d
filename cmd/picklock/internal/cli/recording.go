package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/foreign"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/spacetime"
)

// HistoryReader reads the histories that a command is given, as its flags describe them.
type HistoryReader struct {
	format foreign.Format
	unit   time.Duration
}

// Register adds the flags.
func (h *HistoryReader) Register(cmd *cobra.Command) {
	Parse(cmd, &h.format, "input-format",
		"`format` of the input: picklock, edn, json, atlasdb or jepsen-log (default auto)",
		foreign.ParseFormat)
	Parse(cmd, &h.unit, "time-unit", "`unit` of the times in other tools' formats: ns, us, ms or s (default ns)",
		foreign.ParseTimeUnit)
}

// RefuseFlags is for an input of picklock's own, which the flags cannot change. It accepts their defaults.
func (h *HistoryReader) RefuseFlags(source string) error {
	if h.unit > time.Nanosecond || !slices.Contains([]foreign.Format{"", foreign.Auto, foreign.Picklock}, h.format) {
		return Usage("--input-format and --time-unit are for other tools' histories, and picklock wrote %s; omit them",
			source)
	}
	return nil
}

// historyPath returns the history in a run's directory, or else name.
func historyPath(name string) string {
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		return filepath.Join(name, HistoryFile)
	}
	return name
}

// Read reads a history from a file, a run's directory or "-". It also returns a name for messages. The caller shows
// what was assumed.
func (h *HistoryReader) Read(stdin io.Reader, name string) (*foreign.Recording, string, error) {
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
	recording, err := foreign.ReadInUnit(in, h.format, h.unit)
	if err != nil {
		return nil, "", fmt.Errorf("%s: %w", name, err)
	}
	err = recording.NoteTimeUnit()
	if err != nil {
		return nil, "", fmt.Errorf("%s: --time-unit: %w", name, err)
	}
	return recording, name, nil
}

// ReadWithNotes is Read that lists on standard error what was assumed, unless the history is wholly picklock's own.
func (h *HistoryReader) ReadWithNotes(cmd *cobra.Command, source string) (*foreign.Recording, error) {
	r, name, err := h.Read(cmd.InOrStdin(), source)
	if err != nil {
		return nil, err
	}
	if r.Format != foreign.Picklock || r.Ignored != nil || r.External() {
		for _, assumed := range r.Assumed.Texts() {
			WriteLine(cmd.ErrOrStderr(), "", name+": assumed: "+assumed)
		}
	}
	return r, nil
}

// ReadRun reads a run's directory with its verdicts, or a history as ReadWithNotes does.
func (h *HistoryReader) ReadRun(cmd *cobra.Command, source string) (*reports.Run, error) {
	if historyPath(source) != source {
		err := h.RefuseFlags(source)
		if err != nil {
			return nil, err
		}
		return reports.ReadRun(source)
	}
	r, err := h.ReadWithNotes(cmd, source)
	if err != nil {
		return nil, err
	}
	return &reports.Run{Timeline: checker.NewTimeline(&r.History)}, nil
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
