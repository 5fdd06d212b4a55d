package guest

import (
	"io"
	"os"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/picklock-dev/picklock/internal/base/confine"
)

// quickPipe reads and writes without involving Go's scheduler. A worker has nothing else to do during a step, and
// parking its thread and waking the runtime's monitor each time costs a fifth of a run. The file is nonblocking.
type quickPipe struct {
	file  *os.File
	raw   syscall.RawConn
	guard *confine.Guard // may be nil
}

func quick(file *os.File, guard *confine.Guard) io.ReadWriter {
	raw, err := file.SyscallConn()
	if err != nil {
		return file
	}
	return quickPipe{file, raw, guard}
}

// try returns the number of bytes transferred, or 0 if the ordinary way has to be taken.
func (p quickPipe) try(call uintptr, data []byte) (n int) {
	_ = p.raw.Control(func(fd uintptr) {
		if call == syscall.SYS_READ {
			p.awaitInput(fd)
		}
		done, _, errno := syscall.RawSyscall(call, fd, uintptr(unsafe.Pointer(unsafe.SliceData(data))), uintptr(len(data)))
		if errno == 0 {
			n = int(done)
		}
	})
	return n
}

// awaitInput keeps other goroutines, the watchdog among them, waiting. So it gives up soon, and at once if the guest
// waits for that of the guard.
func (p quickPipe) awaitInput(fd uintptr) {
	poll := [2]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}, {Fd: -1, Events: unix.POLLIN}}
	if p.guard != nil {
		poll[1].Fd = int32(p.guard.Descriptor())
	}
	limit := syscall.NsecToTimespec(int64(10 * time.Millisecond))
	_, _, _ = syscall.RawSyscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&poll)), 2, uintptr(unsafe.Pointer(&limit)),
		0, 0, 0)
}

func (p quickPipe) Read(data []byte) (int, error) {
	if n := p.try(syscall.SYS_READ, data); n > 0 {
		return n, nil
	}
	return p.file.Read(data)
}

func (p quickPipe) Write(data []byte) (int, error) {
	n := p.try(syscall.SYS_WRITE, data)
	if n == len(data) {
		return n, nil
	}
	rest, err := p.file.Write(data[n:])
	return n + rest, err
}
