//go:build unix

package cputime

import (
	"syscall"
	"time"
)

// Self is the CPU time that this process has used; zero if that is unknown.
func Self() time.Duration {
	var usage syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &usage) != nil {
		return 0
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
