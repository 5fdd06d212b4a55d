//go:build amd64 || arm64

package confine

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// attempt makes system calls under a policy, and returns their error and what was refused.
func attempt(t *testing.T, writable string, calls func() error) (refused []Access, err error) {
	t.Helper()
	if err := Available(); err != nil {
		long.Missing(t, "%v", err)
	}
	accesses := make(chan Access, 100)
	go func() {
		defer close(accesses)
		runtime.LockOSThread()
		var g *Guard
		if g, err = install(0); err == nil {
			defer g.Close()
			g.Enforce(NewPolicy([]string{writable}, func(a Access) { accesses <- a }))
			err = calls()
		}
	}()
	for a := range accesses {
		refused = append(refused, a)
	}
	return slices.Compact(refused), err
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func write(path string) error { return os.WriteFile(path, []byte("text"), 0o600) }

func opened(path string, use func(fd int) error) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	return use(int(file.Fd()))
}

func TestFiles(t *testing.T) {
	for name, c := range map[string]struct {
		refused string
		calls   func() error
	}{
		"write":         {"data", func() error { return write("data") }},
		"similar name":  {"own2", func() error { return write("own2") }},
		"dots":          {"data", func() error { return write("own/../data") }},
		"link":          {"data", func() error { return write("own/link") }},
		"dangling link": {"new", func() error { return write("own/dangling") }},
		"hard link":     {"data", func() error { return os.Link("data", "own/new") }},
		"truncate":      {"data", func() error { return os.Truncate("data", 0) }},
		"remove":        {"data", func() error { return os.Remove("data") }},
		"move in":       {"data", func() error { return os.Rename("data", "own/new") }},
		"move out":      {"data", func() error { return os.Rename("own/link", "data") }},
		"move to new":   {"new", func() error { return os.Rename("own/link", "new") }},
		"open": {"data", func() error {
			fd, err := unix.Open("data", unix.O_WRONLY, 0)
			return errors.Join(err, unix.Close(fd))
		}},
		"memory": {"", func() error {
			fd, err := unix.MemfdCreate("own", 0)
			return errors.Join(err, unix.Fchmod(fd, 0o600), write(fmt.Sprint("/proc/self/fd/", fd)), unix.Close(fd))
		}},
		"mkdir":   {"new", func() error { return os.Mkdir("new", 0o700) }},
		"symlink": {"new", func() error { return os.Symlink("own", "new") }},
		"chmod":   {"data", func() error { return os.Chmod("data", 0o400) }},
		"touch":   {"data", func() error { return os.Chtimes("data", time.Unix(1, 0), time.Unix(1, 0)) }},
		"fchmod":  {"data", func() error { return opened("data", func(fd int) error { return unix.Fchmod(fd, 0) }) }},
		"unlinkat": {"data", func() error {
			return opened("own", func(fd int) error { return unix.Unlinkat(fd, "../data", 0) })
		}},
		"openat2": {"data", func() error {
			fd, err := unix.Openat2(unix.AT_FDCWD, "data", &unix.OpenHow{Flags: unix.O_RDWR})
			return errors.Join(err, unix.Close(fd))
		}},
		"own file":    {"", func() error { return write("own/new") }},
		"remove link": {"", func() error { return os.Remove("own/link") }},
		"null device": {"", func() error { return write(os.DevNull) }},
	} {
		t.Run(name, func(t *testing.T) {
			root := disk.Resolve(t.TempDir(), true)
			t.Chdir(root)
			must(t, write("data"), os.Mkdir("own", 0o700), os.Symlink("../data", "own/link"),
				os.Symlink(root+"/new", "own/dangling"))
			allowed := "own"
			if c.refused != "" {
				refused, err := attempt(t, allowed, c.calls)
				want := []Access{{Target: filepath.Join(root, c.refused)}}
				if !errors.Is(err, os.ErrPermission) || !slices.Equal(refused, want) {
					t.Errorf("got %v and the refusals %v, want %v", err, refused, want)
				}
				allowed = "."
			}
			if refused, err := attempt(t, allowed, c.calls); err != nil || refused != nil {
				t.Errorf("with %s writable: got %v and the refusals %v", allowed, err, refused)
			}
		})
	}
}

func TestExistingDirectoryIsNoRefusal(t *testing.T) {
	directory := t.TempDir()
	refused, err := attempt(t, t.TempDir(), func() error { return os.Mkdir(directory, 0o700) })
	if !errors.Is(err, os.ErrExist) || refused != nil {
		t.Errorf("got %v and the refusals %v", err, refused)
	}
}

func TestMissingFileIsNoRefusal(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, calls := range map[string]func() error{
		"remove":   func() error { return os.Remove("missing") },
		"rename":   func() error { return unix.Rename("missing", "new") },
		"chmod":    func() error { return os.Chmod("missing", 0) },
		"truncate": func() error { return os.Truncate("missing", 0) },
		"open":     func() error { _, err := os.OpenFile("missing", os.O_RDWR, 0); return err },
	} {
		if refused, err := attempt(t, t.TempDir(), calls); !errors.Is(err, os.ErrNotExist) || refused != nil {
			t.Errorf("%s: got %v and the refusals %v", name, err, refused)
		}
	}
}

func TestSecondListener(t *testing.T) {
	_, err := attempt(t, t.TempDir(), func() error { _, err := install(0); return err })
	if !errors.Is(err, errListener) {
		t.Errorf("got %v", err)
	}
}

// The notification is one that no longer waits, and its path cannot be read.
func TestInterruptedCallIsNoRefusal(t *testing.T) {
	if err := Available(); err != nil {
		long.Missing(t, "%v", err)
	}
	g, err := onGuardedThread(func() error { return nil })
	must(t, err)
	defer g.Close()
	g.Enforce(NewPolicy(nil, func(a Access) { t.Errorf("refused %v", a) }))
	if !g.refuses(uintptr(g.fd), &notification{number: unix.SYS_UNLINKAT, arguments: [6]uint64{0, 1}}) {
		t.Error("an unreadable path was allowed")
	}
}

func TestConnections(t *testing.T) {
	root := disk.Resolve(t.TempDir(), true)
	t.Chdir(root)
	tcp, errTCP := net.Listen("tcp", "127.0.0.1:0")
	local, errLocal := net.Listen("unix", "socket")
	udp, errUDP := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	must(t, errTCP, errLocal, errUDP)
	defer func() { must(t, tcp.Close(), local.Close(), udp.Close()) }()
	to := udp.LocalAddr().(*net.UDPAddr)
	for _, c := range []struct {
		want  string
		calls func() error
	}{
		{tcp.Addr().String(), func() error { _, err := net.Dial("tcp", tcp.Addr().String()); return err }},
		{root + "/socket", func() error { _, err := net.Dial("unix", "socket"); return err }},
		{to.String(), func() error { _, err := udp.WriteTo([]byte("x"), to); return err }},
		{to.String(), func() error { _, _, err := udp.WriteMsgUDP([]byte("x"), nil, to); return err }},
	} {
		refused, err := attempt(t, t.TempDir(), c.calls)
		if !errors.Is(err, os.ErrPermission) || !slices.Equal(refused, []Access{{c.want, true}}) {
			t.Errorf("%s: got %v and the refusals %v", c.want, err, refused)
		}
	}
}
