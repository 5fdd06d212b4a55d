//go:build unix

package realload

import (
	"syscall"
	"time"
)

// cpuTime is how much CPU this process has used; zero if that is unknown.
func cpuTime() time.Duration {
	var usage syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &usage) != nil {
		return 0
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
