//go:build amd64 || arm64

package confine

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/picklock-dev/picklock/internal/base/disk"
)

// notification is struct seccomp_notif: a system call that waits.
type notification struct {
	id        uint64
	thread, _ uint32
	number, _ uint32
	_         uint64
	arguments [6]uint64
}

// operand finds one thing that a call would change or reach. Its Target is empty if there is none.
type operand func(*notification) Access

// cwd stands for the directory argument of a call that has none.
const cwd = -1

// unreadable is a target that no policy allows.
const unreadable = "(name unreadable)"

// file is what a path leads to.
func file(directory, path int) operand {
	return func(n *notification) Access { return existing(n.path(directory, path, true)) }
}

// entry is the last element of a path, even if that is a symbolic link.
func entry(directory, path int) operand {
	return func(n *notification) Access { return existing(n.path(directory, path, false)) }
}

// existing drops an access to a file that is missing. Such a call must fail as usual, for the sake of rm -f.
func existing(a Access) Access {
	if isMissing(a) {
		return Access{}
	}
	return a
}

func isMissing(a Access) bool {
	_, err := os.Lstat(a.Target)
	return strings.HasPrefix(a.Target, "/") && errors.Is(err, os.ErrNotExist)
}

// replaced is the destination of a rename, unless its source is missing.
func replaced(fromDirectory, from, directory, path int) operand {
	return func(n *notification) Access {
		if isMissing(n.path(fromDirectory, from, false)) {
			return Access{}
		}
		return n.path(directory, path, false)
	}
}

// created is a file that the call creates or truncates.
func created(directory, path int) operand {
	return func(n *notification) Access { return n.path(directory, path, true) }
}

// openedWith is the file of a call whose flags follow its path.
func openedWith(directory, path int) operand {
	return func(n *notification) Access { return n.opened(directory, path, n.arguments[path+1]) }
}

func (n *notification) opened(directory, path int, flags uint64) Access {
	if flags&unix.O_CREAT != 0 {
		return created(directory, path)(n)
	}
	return file(directory, path)(n)
}

// newEntry is an entry that the call creates. If it exists, the call must fail as usual, for the sake of mkdir -p.
func newEntry(directory, path int) operand {
	return func(n *notification) Access {
		a := n.path(directory, path, false)
		if _, err := os.Lstat(a.Target); err == nil {
			return Access{}
		}
		return a
	}
}

func fileOrEntry(flags int) operand {
	return func(n *notification) Access {
		return existing(n.path(0, 1, n.arguments[flags]&unix.AT_SYMLINK_NOFOLLOW == 0))
	}
}

func descriptor(n *notification) Access { return existing(Access{Target: n.locate(0, "", true)}) }

// openedForWriting is the file of openat2, whose flags are in memory.
func openedForWriting(n *notification) Access {
	flags := uint64(writeFlags)
	if how := n.read(n.arguments[2], 8); len(how) == 8 {
		flags = binary.NativeEndian.Uint64(how)
	}
	if flags&writeFlags == 0 {
		return Access{}
	}
	return n.opened(0, 1, flags)
}

func peer(address, length int) operand {
	return func(n *notification) Access {
		return Access{n.address(n.arguments[address], uint32(n.arguments[length])), true}
	}
}

// recipient is the address at the beginning of a struct msghdr.
func recipient(n *notification) Access {
	header := n.read(n.arguments[1], 12)
	if len(header) < 12 {
		return Access{unreadable, true}
	}
	return Access{n.address(binary.NativeEndian.Uint64(header), binary.NativeEndian.Uint32(header[8:])), true}
}

// socketFile is what binding a Unix socket creates.
func socketFile(n *notification) Access {
	if name := n.address(n.arguments[1], uint32(n.arguments[2])); strings.HasPrefix(name, "/") {
		return Access{Target: name}
	}
	return Access{}
}

// read returns the caller's memory, as far as it is mapped.
func (n *notification) read(at uint64, size int) []byte {
	data := make([]byte, size)
	got, _ := unix.ProcessVMReadv(int(n.thread), []unix.Iovec{{Base: &data[0], Len: uint64(size)}},
		[]unix.RemoteIovec{{Base: uintptr(at), Len: size}}, 0)
	return data[:max(got, 0)]
}

func (n *notification) path(directory, path int, follow bool) Access {
	name, ends, at := "", true, n.arguments[path]
	if at != 0 {
		name, _, ends = strings.Cut(string(n.read(at, unix.PathMax)), "\x00")
	}
	if !ends {
		return Access{Target: unreadable}
	}
	return Access{Target: n.locate(directory, name, follow)}
}

// locate resolves a name as the caller would. It is empty for the caller's own pipes, streams, memory and settings.
func (n *notification) locate(directory int, name string, follow bool) string {
	own := fmt.Sprintf("/proc/%d/", n.thread)
	switch {
	case name == "/dev/stdout" || name == "/dev/stderr":
		return ""
	case strings.HasPrefix(name, "/dev/fd/"):
		name = own + strings.TrimPrefix(name, "/dev/")
	case strings.HasPrefix(name, "/proc/self/"):
		name = own + strings.TrimPrefix(name, "/proc/self/")
	case strings.HasPrefix(name, "/"):
	case directory != cwd && int32(n.arguments[directory]) != unix.AT_FDCWD:
		name = fmt.Sprintf("%sfd/%d/%s", own, int32(n.arguments[directory]), name)
	default:
		name = own + "cwd/" + name
	}
	name = disk.Resolve(name, follow)
	if strings.HasPrefix(name, own) || strings.HasPrefix(name, "/memfd:") && strings.HasSuffix(name, " (deleted)") {
		return ""
	}
	return name
}

// address reads a struct sockaddr. It is empty for none, and for one that leads only to the kernel.
func (n *notification) address(at uint64, length uint32) string {
	if at == 0 || length == 0 {
		return ""
	}
	var raw [unix.SizeofSockaddrAny]byte
	if copy(raw[:], n.read(at, min(int(length), len(raw)))) == 0 {
		return unreadable
	}
	switch family, port := binary.NativeEndian.Uint16(raw[:]), binary.BigEndian.Uint16(raw[2:]); family {
	case unix.AF_UNSPEC, unix.AF_NETLINK:
		return ""
	case unix.AF_INET:
		return netip.AddrPortFrom(netip.AddrFrom4([4]byte(raw[4:])), port).String()
	case unix.AF_INET6:
		return netip.AddrPortFrom(netip.AddrFrom16([16]byte(raw[8:])).Unmap(), port).String()
	case unix.AF_UNIX:
		if raw[2] == 0 {
			return "@" + unix.ByteSliceToString(raw[3:])
		}
		return n.locate(cwd, unix.ByteSliceToString(raw[2:]), true)
	default:
		return fmt.Sprintf("an address of family %d", family)
	}
}
