package search

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/internal/base/upgrade"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// PinnedFolder is where a user keeps replay files that are to be run before anything else.
const PinnedFolder = "scenarios"

// Pinned lists the replay files and scripts below a folder, by path: every .txt file that looks like one. A folder
// that is not there has none. Folders that begin with a dot, and those named testdata, are passed over.
func Pinned(dir string) ([]string, error) {
	var files []string
	if info, err := os.Stat(dir); err == nil && info.IsDir() {
		dir += string(filepath.Separator) // makes WalkDir follow a symbolic link
	}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist) && path == dir:
			return fs.SkipAll
		case err != nil:
			return err
		case entry.IsDir() && path != dir && (strings.HasPrefix(entry.Name(), ".") || entry.Name() == "testdata"):
			return fs.SkipDir
		case entry.IsDir() || !strings.EqualFold(filepath.Ext(path), ".txt"):
			return nil
		}
		is, err := looksPinned(path)
		if is {
			files = append(files, path)
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("pinned replay files: %w", err)
	}
	return files, nil
}

// pinnedLine matches lines that only replay files and scripts have.
var pinnedLine = regexp.MustCompile(`(?m)^(hash [0-9a-f]{16}|run impl=\S+ seed=.*)$`)

// looksPinned reports whether a file is meant as a replay file or script. It accepts damaged ones, so that the parser
// reports them and no regression case is skipped silently.
func looksPinned(path string) (bool, error) {
	if name := filepath.Base(path); strings.EqualFold(name, ReplayFile) || strings.EqualFold(name, ScriptFile) {
		return true, nil
	}
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false, err
	}
	file, err := os.Open(path)
	if err != nil {
		return false, err
	}
	defer file.Close()
	start, err := io.ReadAll(io.LimitReader(file, textfile.MaxScenario))
	text := textfile.Clean(string(start))
	first := upgrade.Format(newLines(path, text).statement())
	return strings.HasPrefix(first, replayFormat) || first == scriptScenario || pinnedLine.MatchString(text), err
}

// PinnedRun is the result of a pinned file.
type PinnedRun struct {
	Implementation string
	Transport      runner.Transport
	Hash           uint64
	AsPinned       bool   // what must be seen is seen, and what must not be is not
	Text           string // what was seen
}

// Case is a regression case: a run, and what its file expects of it.
type Case struct {
	File string
	runner.Setup
	// compare reports whether an outcome has the expected result, and what was seen.
	compare func(*runner.Outcome) (bool, string)
}

// ReadCase reads a replay file or a script.
func (f Files) ReadCase(name string) (*Case, error) {
	if isScriptFile(name) {
		script, err := f.ReadScript(name)
		if err != nil {
			return nil, err
		}
		return &Case{name, script.Setup, script.compare}, nil
	}
	replay, setup, err := f.ReadReplay(name)
	if err != nil {
		return nil, err
	}
	return &Case{name, setup, replay.compare}, nil
}

// Play runs the case.
func (c *Case) Play(t *testing.T) (*PinnedRun, *runner.Outcome, error) {
	outcome, err := runner.Finish(t, c.Setup)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", c.File, err)
	}
	run := &PinnedRun{Implementation: c.Implementation, Transport: c.Transport, Hash: outcome.Hash}
	run.AsPinned, run.Text = c.compare(outcome)
	return run, outcome, nil
}

func (r *Replay) compare(outcome *runner.Outcome) (bool, string) {
	played := r.judge(outcome)
	text := r.Violation() + " does not show"
	switch {
	case played.OtherPattern:
		text = string(r.Property) + " shows, but no longer by " + r.Mechanism
	case played.Shows:
		text = r.Violation() + " shows"
	}
	if !played.Same {
		text = strings.Join(append([]string{text, "the trace has changed"}, r.Caveats...), "; ")
	}
	return played.Shows != r.Holds, text
}

func (s *Script) compare(outcome *runner.Outcome) (bool, string) {
	events := Events(outcome)
	if s.Matches(events) {
		return true, "the run is as the script says"
	}
	return s.HasResult(events), s.Difference(events)
}

// ReadSetup reads the run of a replay file or of a script.
func (f Files) ReadSetup(name string) (runner.Setup, error) {
	c, err := f.ReadCase(name)
	if err != nil {
		return runner.Setup{}, err
	}
	return c.Setup, nil
}

// isScriptFile reports whether a file is a script.
func isScriptFile(name string) bool {
	text, err := readFile(name)
	return err == nil && IsScript(text)
}

// Violation names the violation that the file is about.
func (r *Replay) Violation() string {
	if r.Property == "" {
		return "a bad result of the table"
	}
	if r.Mechanism == "" {
		return string(r.Property)
	}
	return string(r.Property) + " by " + r.Mechanism
}
