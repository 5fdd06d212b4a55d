//go:build linux || darwin

package locker

import (
	"time"

	"golang.org/x/sys/unix"
)

func timeSinceBoot() time.Duration { return readClock(clockSinceBoot) }
func timeAwake() time.Duration     { return readClock(clockAwake) }

func readClock(id int32) time.Duration {
	var reading unix.Timespec
	_ = unix.ClockGettime(id, &reading) // it fails only on kernels that Go does not support
	return time.Duration(reading.Nano())
}
