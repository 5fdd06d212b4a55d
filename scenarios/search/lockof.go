package search

import (
	"fmt"
	"regexp"

	"github.com/picklock-dev/picklock/internal/document"
)

var lockLine = regexp.MustCompile(`(?m)^(?:implementation +|run .*?\bimpl=)(\S+)`)

// LockOf names the lock of a replay file or a script. Unlike ReadSetup it works for locks that are not registered.
func LockOf(name string) (string, error) {
	text, err := document.Read(name, "replay")
	if err != nil {
		return "", err
	}
	found := lockLine.FindSubmatch(text)
	if found == nil {
		return "", fmt.Errorf("%s names no lock: want a %s or a %s as picklock writes them", name, ReplayFile, ScriptFile)
	}
	return string(found[1]), nil
}
