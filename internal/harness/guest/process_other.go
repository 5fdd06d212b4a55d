//go:build !unix

package guest

import (
	"errors"
	"os/exec"
)

func detach(*exec.Cmd) error {
	return errors.New("locks in other languages need a Unix system; on Windows, use WSL")
}

func kill(command *exec.Cmd) { _ = command.Process.Kill() }
