// Package confine keeps code under test from changing real files and from reaching real servers.
//
// A seccomp filter suspends each system call that could do either, and a Guard lets it continue or refuses it. Unlike
// Landlock, that tells which path or address was refused, even if the code ignores the error, and the policy can change
// while the process runs. It prevents accidents and is no security boundary: descriptors that are already open stay
// usable, and another thread can change a path after it was checked.
package confine

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/picklock-dev/picklock/internal/base/disk"
)

// Policy allows no connection, and changes only to some files.
type Policy struct {
	writable []string
	refused  func(Access)
}

// NewPolicy allows changes at and below some paths, and connections to Unix sockets there. refused is called on another
// goroutine, before the refused system call returns.
func NewPolicy(writable []string, refused func(Access)) *Policy {
	p := &Policy{refused: refused}
	for _, path := range writable {
		if absolute, err := filepath.Abs(path); err == nil && path != "" {
			p.writable = append(p.writable, disk.Resolve(absolute, true))
		}
	}
	return p
}

// harmless are the beginnings of paths that hold nobody's data: devices, the semaphores of the C library, and the
// sockets through which that looks up users.
var harmless = []string{
	"/dev/null/", "/dev/zero/", "/dev/full/", "/dev/random/", "/dev/urandom/", "/dev/tty/", "/dev/pts/", "/dev/shm/sem.",
	"/run/nscd/", "/var/run/nscd/", "/run/systemd/userdb/", "/var/lib/sss/pipes/",
}

// Allows reports whether an access may continue.
func (p *Policy) Allows(a Access) bool {
	begins := func(prefix string) bool { return strings.HasPrefix(a.Target+"/", prefix) }
	below := func(path string) bool { return begins(strings.TrimSuffix(path, "/") + "/") }
	return slices.ContainsFunc(harmless, begins) || slices.ContainsFunc(p.writable, below)
}

// Access is what a system call would change or reach.
type Access struct {
	Target   string // an absolute path without symbolic links, or a network address
	Connects bool
}

// Refusal says that the access was refused and what to do. option is the name under which users list writable paths.
func (a Access) Refusal(option string) string {
	if a.Connects {
		return fmt.Sprintf("a real connection to %s was refused: replace the code that makes it with a stand-in", a.Target)
	}
	return fmt.Sprintf("a change to the real file %s was refused: replace the code that makes it, or list the path in %s",
		a.Target, option)
}

// Warning is the line for users whose code cannot be confined, for the reason that Available has given.
func Warning(reason error) string {
	return fmt.Sprintf("the code under test is not confined (%v), so it may change real files and reach real servers",
		reason)
}

// Guard decides the system calls of a process and its descendants. Without a policy it allows all.
type Guard struct {
	policy   atomic.Pointer[Policy]
	answered atomic.Int64
	listener *os.File
	fd       int
	closed   chan struct{}
}

// Enforce sets the policy, which may be nil.
func (g *Guard) Enforce(p *Policy) { g.policy.Store(p) }

// Descriptor is readable while a system call waits for the guard's goroutine.
func (g *Guard) Descriptor() int { return g.fd }

// Answered counts the system calls that have waited for the guard.
func (g *Guard) Answered() int64 { return g.answered.Load() }

// Close ends the guard. The guarded system calls of any process that is left then fail.
func (g *Guard) Close() {
	if g.listener.Close() == nil {
		close(g.closed)
	}
}
