//go:build unix

package outdir

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// lockDirectory keeps other writers out, such as the tests and shards that share one index. On a file system without
// locks it does nothing.
func lockDirectory(dir string) (unlock func()) {
	file, err := os.Open(dir)
	if err != nil {
		return func() {}
	}
	for {
		err = unix.Flock(int(file.Fd()), unix.LOCK_EX)
		if !errors.Is(err, unix.EINTR) {
			return func() { _ = file.Close() }
		}
	}
}

// tryLock takes a free lock, which lasts until the file is closed or the process ends.
func tryLock(file *os.File) lockState {
	err := unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	switch {
	case err == nil:
		return free
	case errors.Is(err, unix.EWOULDBLOCK):
		return held
	}
	return undecided
}
