package search

import (
	"testing"

	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Files reads replay files and scripts that name a lock of a set. The functions of the same names are for the catalogue
// of this program.
type Files struct{ Locks *runner.Locks }

// ReadSetup reads the run of a replay file or of a script.
func ReadSetup(name string) (runner.Setup, error) { return Files{}.ReadSetup(name) }

// ReadReplay reads a replay file, or the one in a folder, and makes the setup of its run.
func ReadReplay(name string) (*Replay, runner.Setup, error) { return Files{}.ReadReplay(name) }

// ParseReplay reads a replay file. An error is one line with the file's name and the line.
func ParseReplay(name, text string) (*Replay, error) { return Files{}.parseReplay(name, text) }

// ReadScript reads a script file.
func ReadScript(name string) (*Script, error) { return Files{}.ReadScript(name) }

// ParseScript reads a script. An error is one line with the file's name and the line.
func ParseScript(name, text string) (*Script, error) { return Files{}.parseScript(name, text) }

// PlayPinned runs a pinned file, a replay file or a script.
func PlayPinned(t *testing.T, file string) (*PinnedRun, error) {
	c, err := Files{}.ReadCase(file)
	if err != nil {
		return nil, err
	}
	run, _, err := c.Play(t)
	return run, err
}
