// Package pipe gives a child process a pipe of its own for its answers. On its standard output they would mix with
// whatever the code under test prints.
package pipe

import (
	"fmt"
	"io"
	"os"
	"os/exec"

	"github.com/picklock-dev/picklock/internal/base/pipe/answers"
)

// Start starts a command, and returns what it writes to answers.Writer. The caller closes that.
func Start(command *exec.Cmd) (io.ReadCloser, error) {
	ours, theirs, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer func() { _ = theirs.Close() }() // the child has a copy
	descriptor, err := handDown(command, theirs)
	if err == nil {
		command.Env = append(command.Environ(), fmt.Sprintf("%s=%d", answers.Variable, descriptor))
		err = command.Start()
	}
	if err != nil {
		_ = ours.Close()
		return nil, err
	}
	return ours, nil
}
