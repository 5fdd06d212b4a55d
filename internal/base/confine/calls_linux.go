//go:build amd64 || arm64

package confine

import (
	"maps"
	"math"
	"slices"

	"golang.org/x/sys/unix"
)

// rule says what a system call changes or reaches.
type rule struct {
	operands []operand
	// With a mask, the call is suspended only if this argument has one of its bits.
	argument, mask uint32
}

func on(operands ...operand) rule { return rule{operands: operands} }

func (r rule) onlyIf(argument, mask uint32) rule { return rule{r.operands, argument, mask} }

const writeFlags = unix.O_WRONLY | unix.O_RDWR | unix.O_CREAT | unix.O_TRUNC

// guarded has the system calls by number. The operands are given as positions of arguments.
var guarded = func() map[uint32]rule {
	rules := map[uint32]rule{
		unix.SYS_OPENAT:    on(openedWith(0, 1)).onlyIf(2, writeFlags),
		unix.SYS_OPENAT2:   on(openedForWriting),
		unix.SYS_TRUNCATE:  on(file(cwd, 0)),
		unix.SYS_MKDIRAT:   on(newEntry(0, 1)),
		unix.SYS_MKNODAT:   on(newEntry(0, 1)),
		unix.SYS_SYMLINKAT: on(newEntry(1, 2)),
		unix.SYS_LINKAT:    on(file(0, 1), newEntry(2, 3)), // the file could be written through its new name
		unix.SYS_UNLINKAT:  on(entry(0, 1)),
		unix.SYS_RENAMEAT:  on(entry(0, 1), replaced(0, 1, 2, 3)),
		unix.SYS_RENAMEAT2: on(entry(0, 1), replaced(0, 1, 2, 3)),

		unix.SYS_FCHMOD:        on(descriptor),
		unix.SYS_FCHMODAT:      on(file(0, 1)),
		unix.SYS_FCHMODAT2:     on(fileOrEntry(3)),
		unix.SYS_FCHOWN:        on(descriptor),
		unix.SYS_FCHOWNAT:      on(fileOrEntry(4)),
		unix.SYS_UTIMENSAT:     on(fileOrEntry(3)),
		unix.SYS_SETXATTR:      on(file(cwd, 0)),
		unix.SYS_LSETXATTR:     on(entry(cwd, 0)),
		unix.SYS_FSETXATTR:     on(descriptor),
		unix.SYS_SETXATTRAT:    on(fileOrEntry(2)),
		unix.SYS_REMOVEXATTR:   on(file(cwd, 0)),
		unix.SYS_LREMOVEXATTR:  on(entry(cwd, 0)),
		unix.SYS_FREMOVEXATTR:  on(descriptor),
		unix.SYS_REMOVEXATTRAT: on(fileOrEntry(2)),

		unix.SYS_BIND:     on(socketFile),
		unix.SYS_CONNECT:  on(peer(1, 2)),
		unix.SYS_SENDTO:   on(peer(4, 5)).onlyIf(5, math.MaxUint32),
		unix.SYS_SENDMSG:  on(recipient),
		unix.SYS_SENDMMSG: on(recipient),
	}
	maps.Copy(rules, legacyCalls)
	return rules
}()

// filter is the BPF program that suspends the guarded calls.
func filter() []unix.SockFilter {
	const numberAt, architectureAt, argumentsAt = 0, 4, 16 // in struct seccomp_data
	load := func(offset uint32) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: offset}
	}
	result := func(action uint32) unix.SockFilter { return unix.SockFilter{Code: unix.BPF_RET, K: action} }
	when := func(test uint16, value uint32, body ...unix.SockFilter) []unix.SockFilter {
		return append([]unix.SockFilter{{Code: unix.BPF_JMP | test, K: value, Jf: uint8(len(body))}}, body...)
	}
	allow, suspend := result(unix.SECCOMP_RET_ALLOW), result(unix.SECCOMP_RET_USER_NOTIF)
	absent := result(unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS))

	// The operations of io_uring would bypass the filter. Its users fall back on ordinary calls.
	code := append([]unix.SockFilter{load(numberAt)}, when(unix.BPF_JEQ, unix.SYS_IO_URING_SETUP, absent)...)
	for _, number := range slices.Sorted(maps.Keys(guarded)) {
		body := []unix.SockFilter{suspend}
		if r := guarded[number]; r.mask != 0 {
			body = append([]unix.SockFilter{load(argumentsAt + 8*r.argument)}, when(unix.BPF_JSET, r.mask, suspend)...)
			body = append(body, allow)
		}
		code = append(code, when(unix.BPF_JEQ, number, body...)...)
	}
	native := when(unix.BPF_JEQ, architecture, append(code, allow)...)
	return append(append([]unix.SockFilter{load(architectureAt)}, native...), result(unix.SECCOMP_RET_KILL_PROCESS))
}
