//go:build !linux

package realserver

import (
	"os"
	"syscall"
)

// These only let the package compile: NewNetwork skips the test.
var pauseSignal, resumeSignal os.Signal

func dieWithParent() *syscall.SysProcAttr { return nil }
