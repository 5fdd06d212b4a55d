//go:build !windows

package pipe

import (
	"os"
	"os/exec"
)

// handDown makes a command inherit a file, and returns its descriptor there.
func handDown(command *exec.Cmd, file *os.File) (uintptr, error) {
	const standardStreams = 3
	descriptor := standardStreams + len(command.ExtraFiles)
	command.ExtraFiles = append(command.ExtraFiles, file)
	return uintptr(descriptor), nil
}
