//go:build unix

package guest

import (
	"os/exec"
	"syscall"
)

// detach gives a guest its own process group, which a terminal's interrupt does not reach.
func detach(command *exec.Cmd) error {
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return nil
}

// kill ends the whole group, because the runtime may be the child of a version manager's wrapper.
func kill(command *exec.Cmd) { _ = syscall.Kill(-command.Process.Pid, syscall.SIGKILL) }
