package locktest_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/internal/harness/testbuild"
)

func TestRewrittenCodeIsLinked(t *testing.T) {
	long.ForChange(t)
	m := importer(t, "probe", "module "+library+"\ngo 1.27\n")
	m.check(os.CopyFS(filepath.Join(m.folder, "turnstile"), os.DirFS("testdata/imported/turnstile")))
	renamed := strings.NewReplacer(`"sync/atomic"`, `std "sync/atomic"`, "atomic.", "std.")
	m.write("turnstile/turnstile.go", renamed.Replace(m.read("testdata/imported/turnstile/turnstile.go")))

	t.Setenv("GOFLAGS", "-covermode=count -coverpkg=./...")
	_, printed := m.probe()
	m.match(printed, "^2 points, 2 uses")

	t.Setenv("GOFLAGS", "")
	covered := testbuild.Build{Folder: m.folder, Flags: []string{"-ldflags=-w", "-coverpkg=./..."}}
	program := filepath.Join(t.TempDir(), "probe.exe")
	_, err := covered.Compile(t.Context(), program, t.Output())
	// A release of Go whose cover tool reads overlays links the hooks, and is then no error.
	linked := strings.HasPrefix(m.run(program), "2 points, 2 uses")
	if linked && err != nil || !linked && !errors.Is(err, testbuild.ErrNotLinked) {
		t.Errorf("the hooks are called: %t, and the build returns %v", linked, err)
	}
}

// The overlay's paths are relative to the working directory, which is not that of the package.
func TestPackageHonorsOverlayInGoFlags(t *testing.T) {
	long.ForRelease(t)
	m := newModule(t)
	m.write("inner/lock_test.go", "package inner\n")
	m.write("replacement.txt", `package inner
import ("testing"; "time"; . "github.com/picklock-dev/picklock")
var calls int
func count() { calls++ }
func TestReplaced(t *testing.T) {
	Test(t, Lock{Lease: time.Second, New: func(*Machine) (Mutex, error) { count(); return Mutex{}, nil }})
}`)
	m.write("overlay.json", `{"Replace": {"inner/lock_test.go": "replacement.txt"}}`)
	t.Chdir(m.folder)
	t.Setenv("GOFLAGS", "-cover -overlay=overlay.json")
	p := locktest.Package{Name: "./inner", Clocks: true}
	defer p.Close()
	m.check(p.Open(t.Context(), t.Output()))
	if p.Locks[0].Name != "TestReplaced" || !slices.Equal(p.Isolated, []string{"calls (lock_test.go:3)"}) {
		t.Errorf("got %s with %+v", p.Locks[0].Name, p.Variables)
	}
}
