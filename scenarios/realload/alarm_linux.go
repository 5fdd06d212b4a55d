package realload

import (
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// alarm wakes the Go runtime when a timer is due. On Linux the runtime sleeps in whole milliseconds, so it fires the
// timers of different clients late and together, which drives polling clients into lockstep.
type alarm struct {
	fd   int
	file *os.File // registers fd with the runtime's poller; nothing needs to read it
}

func newAlarm() (*alarm, error) {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("timerfd_create", err)
	}
	return &alarm{fd, os.NewFile(uintptr(fd), "alarm")}, nil
}

// set replaces the time of the alarm. If that fails, the timer is merely late.
func (a *alarm) set(d time.Duration) {
	_ = unix.TimerfdSettime(a.fd, 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(int64(d))}, nil)
}

func (a *alarm) close() { _ = a.file.Close() }
