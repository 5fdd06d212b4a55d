package answers

import "syscall"

func closeOnExec(handle uintptr) { syscall.CloseOnExec(syscall.Handle(handle)) }
