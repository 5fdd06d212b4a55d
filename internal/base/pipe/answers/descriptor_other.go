//go:build !windows

package answers

import "syscall"

func closeOnExec(descriptor uintptr) { syscall.CloseOnExec(int(descriptor)) }
