package search

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/upgrade"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

var (
	lockLine  = regexp.MustCompile(`(?m)^\s*(?:implementation\s+|run\s.*?\bimpl=)(\S+)`)
	buildLine = regexp.MustCompile(`(?m)^\s*(?:build\s+|run\s.*\bbuild=)(\S+)`)
)

// savedFile returns the replay file in a directory, or else name.
func savedFile(name string) string {
	info, err := os.Stat(name)
	if err == nil && info.IsDir() {
		return filepath.Join(name, ReplayFile)
	}
	return name
}

// IsSavedRun reports whether name is a replay file, its directory or a script. It leaves a pipe unread.
func IsSavedRun(name string) bool {
	name = savedFile(name)
	info, err := os.Stat(name)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	text, _ := readFile(name) // whoever reads it next says what is wrong
	return IsScript(text) || strings.HasPrefix(upgrade.Format(newLines(name, text).statement()), replayFormat)
}

// LockOf names the lock of a replay file, its directory or a script, and the build that ran it, if the file says.
// Unlike ReadSetup it works before the lock is registered.
func LockOf(name string) (lock, build string, err error) {
	name = savedFile(name)
	text, err := readFile(name)
	if err != nil {
		return "", "", err
	}
	if found := buildLine.FindStringSubmatch(text); found != nil {
		build = found[1]
	}
	if found := lockLine.FindStringSubmatch(text); found != nil {
		return found[1], build, nil
	}
	return "", "", fmt.Errorf("%s names no lock: want a %s or a %s as picklock writes them", name, ReplayFile, ScriptFile)
}

const instrumented, plain = "instrumented", "plain"

func parseBuild(text string) (string, error) {
	if text != instrumented && text != plain {
		return "", fmt.Errorf("want the build %s or %s", instrumented, plain)
	}
	return text, nil
}

// buildOf is empty for a built-in lock, which runs alike in both builds.
func buildOf(setup runner.Setup, outcome *runner.Outcome) string {
	switch entry, err := setup.Locks.Lookup(setup.Implementation); {
	case err != nil || !entry.Library:
		return ""
	case outcome.Instrumented:
		return instrumented
	}
	return plain
}
