//go:build amd64 || arm64

package confine

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Available says why this system cannot confine a process; nil if it can.
func Available() error { return available() }

var available = sync.OnceValue(func() error {
	g, err := onGuardedThread(func() error { return nil })
	if err == nil {
		g.Close()
	}
	return err
})

// Start starts a command under a new guard.
func Start(command *exec.Cmd) (*Guard, error) { return onGuardedThread(command.Start) }

// Self puts this process under a guard for the rest of its life. It must come before any call of Available or Start.
func Self() (*Guard, error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	return install(unix.SECCOMP_FILTER_FLAG_TSYNC)
}

// onGuardedThread calls a function on a thread that has the filter, which its children inherit.
func onGuardedThread(call func() error) (g *Guard, err error) {
	called := make(chan struct{})
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread ends with this goroutine
		guard, failure := install(0)
		if failure == nil {
			if failure = call(); failure != nil {
				guard.Close()
			}
		}
		g, err = guard, failure
		if close(called); failure == nil {
			<-guard.closed // to the kernel this thread is the child's parent
		}
	}()
	<-called
	return g, err
}

// canInspect checks that the arguments of a child's system calls can be read.
func canInspect() error {
	if pid, _ := os.Readlink("/proc/self"); pid != strconv.Itoa(os.Getpid()) {
		return errors.New("/proc does not show this process")
	}
	if scope, _ := os.ReadFile("/proc/sys/kernel/yama/ptrace_scope"); len(scope) > 0 && scope[0] > '1' {
		return errors.New("kernel.yama.ptrace_scope is above 1")
	}
	if _, err := unix.ProcessVMReadv(os.Getpid(), nil, nil, 0); err != nil {
		return fmt.Errorf("process_vm_readv: %w", err)
	}
	return nil
}

// install gives the calling thread the filter.
func install(flags uintptr) (*Guard, error) {
	if err := canInspect(); err != nil {
		return nil, err
	}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return nil, fmt.Errorf("prctl: %w", err)
	}
	// TSYNC_ESRCH is the newest feature in use, so an older kernel fails here and not in the middle of a run.
	flags |= unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_TSYNC_ESRCH |
		unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW
	code := filter()
	program := unix.SockFprog{Len: uint16(len(code)), Filter: &code[0]}
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return nil, installError(errno)
	}
	_ = unix.SetNonblock(int(fd), true) // for Go's poller; it cannot fail on a new descriptor
	g := &Guard{listener: os.NewFile(fd, "seccomp"), fd: int(fd), closed: make(chan struct{})}
	raw, err := g.listener.SyscallConn()
	if err != nil {
		return nil, err
	}
	go func() { _ = raw.Read(g.answerPending) }() // until Close
	return g, nil
}

// errListener says that a filter with a listener was inherited. Linux allows one for each process.
var errListener = errors.New("another program already supervises this one through seccomp, " +
	"as WSL does with networkingMode=mirrored")

func installError(errno unix.Errno) error {
	switch errno {
	case unix.EBUSY:
		return errListener
	case unix.EINVAL:
		return errors.New("that needs the seccomp notifications of Linux 5.7")
	}
	return fmt.Errorf("seccomp: %w", errno)
}

// response is struct seccomp_notif_resp.
type response struct {
	id    uint64
	_     int64
	errno int32
	flags uint32
}

// answerPending decides the system calls that wait. It polls first, because receiving ignores O_NONBLOCK.
func (g *Guard) answerPending(fd uintptr) (done bool) {
	for {
		pending := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}
		if _, err := unix.Poll(pending, 0); errors.Is(err, unix.EINTR) || pending[0].Revents&unix.POLLERR != 0 {
			continue // a signal causes either
		} else if pending[0].Revents&unix.POLLIN == 0 {
			return false
		}
		var n notification
		if ioctl(fd, unix.SECCOMP_IOCTL_NOTIF_RECV, unsafe.Pointer(&n)) != 0 {
			continue // the call was interrupted
		}
		g.answered.Add(1)
		r := response{id: n.id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
		if g.refuses(fd, &n) {
			r = response{id: n.id, errno: -int32(unix.EACCES)}
		}
		// If a signal has interrupted the call, it has had no effect. It comes again, or has failed with EINTR.
		_ = ioctl(fd, unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&r))
	}
}

func (g *Guard) refuses(fd uintptr, n *notification) bool {
	p := g.policy.Load()
	if p == nil {
		return false
	}
	for _, operand := range guarded[n.number].operands {
		if a := operand(n); a.Target != "" && !p.Allows(a) {
			// A caller that was interrupted or killed may have reused the memory from which the target was read.
			if ioctl(fd, unix.SECCOMP_IOCTL_NOTIF_ID_VALID, unsafe.Pointer(&n.id)) == 0 {
				p.refused(a)
			}
			return true
		}
	}
	return false
}

func ioctl(fd, request uintptr, argument unsafe.Pointer) unix.Errno {
	for {
		if _, _, errno := unix.Syscall(unix.SYS_IOCTL, fd, request, uintptr(argument)); errno != unix.EINTR {
			return errno
		}
	}
}
