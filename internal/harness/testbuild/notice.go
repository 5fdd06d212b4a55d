package testbuild

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"syscall"
)

const firstBuildNotice = "picklock: compiling the standard library and the test with simulated clocks; " +
	"this takes about three CPU minutes more, once"

// announceFirstBuild writes to where the user waits, since go test ./... holds back the output of a running test.
func announceFirstBuild() {
	stderr, _ := os.Stderr.Stat()
	if arguments, _ := goCommandLine(); arguments != nil {
		name := fmt.Sprintf("/proc/%d/fd/2", os.Getppid())
		stderr, _ = os.Stat(name)
		isJSON := func(word string) bool { return strings.TrimLeft(word, "-") == "json" } // it holds nothing back
		// In a file, the go command would overwrite the notice.
		if hasType(stderr, fs.ModeNamedPipe) && !slices.ContainsFunc(arguments, isJSON) && announceOn(name, "") {
			return
		}
	}
	onTerminal := announceOn("/dev/tty", "\r") // the notice replaces a line of progress
	if !onTerminal || hasType(stderr, 0) {
		fmt.Fprintln(os.Stderr, firstBuildNotice)
	}
}

func hasType(file fs.FileInfo, want fs.FileMode) bool {
	return file != nil && file.Mode().Type() == want
}

func announceOn(name, prefix string) (written bool) {
	out, err := os.OpenFile(name, os.O_WRONLY|syscall.O_NONBLOCK, 0) // a pipe may have lost its reader
	if err != nil {
		return false
	}
	_, err = fmt.Fprintln(out, prefix+firstBuildNotice)
	return errors.Join(err, out.Close()) == nil
}
