// Package answers is the child's end of package pipe.
//
// It must not import os/exec. Go then initializes it before any package that can start a process, so no such process
// inherits the pipe and keeps it open after the child has died.
package answers

import (
	"io"
	"os"
	"strconv"
)

// Variable has the number of the pipe's descriptor.
const Variable = "PICKLOCK_ANSWERS"

// Writer leads to the parent process. Without a pipe, as under a debugger, it discards what is written.
var Writer = inherit()

func inherit() io.Writer {
	descriptor, err := strconv.ParseUint(os.Getenv(Variable), 10, 0)
	if err != nil {
		return io.Discard
	}
	_ = os.Unsetenv(Variable) // it fails only for an invalid name
	closeOnExec(uintptr(descriptor))
	return os.NewFile(uintptr(descriptor), "answers")
}
