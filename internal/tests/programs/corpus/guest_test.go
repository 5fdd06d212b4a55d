package corpus

import (
	"cmp"
	"context"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"sync"
	"testing"

	"github.com/picklock-dev/picklock/internal/harness/guest"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// installed is a copy of examples/guests with its libraries, or "".
var installed = os.Getenv("PICKLOCK_GUEST_EXAMPLES")

var (
	// guestsRun is held by the row that uses a guest. Its runs are made in this process, one at a time.
	guestsRun sync.Mutex
	guests    = map[string]*startedGuest{} // by path
)

type startedGuest struct {
	*guest.Guest
	directory string
}

// skipIfUnavailable skips a row whose runtime or libraries are missing. With CI=true it fails instead.
func (f *guestFile) skipIfUnavailable(t *testing.T) {
	t.Helper()
	program := map[string]string{".py": "python3", ".java": "javac"}[filepath.Ext(f.path)]
	missing := ""
	switch _, err := exec.LookPath(cmp.Or(program, "node")); {
	case err != nil || os.PathSeparator != '/':
		missing = cmp.Or(program, "node") + " on a Unix system"
	case !f.libraries:
	case program == "python3":
		if exec.CommandContext(t.Context(), program, "-c", "import redis, kazoo").Run() != nil {
			missing = "the Python packages redis and kazoo"
		}
	case installed == "":
		missing = "the libraries that .ci/guests installs"
	}
	if missing != "" && os.Getenv("CI") == "true" {
		t.Fatal("needs " + missing)
	} else if missing != "" {
		t.Skip("needs " + missing)
	}
}

// lock finds one of the file's locks. The first call starts the guest.
func (f *guestFile) lock(t testing.TB, bug string) *testedLock {
	t.Helper()
	if guests[f.path] == nil {
		started, err := f.start()
		if err != nil {
			t.Fatalf("%s: %#v", f.path, err)
		}
		guests[f.path] = started
	}
	name := cmp.Or(bug, f.twin)
	for _, l := range guests[f.path].Locks {
		if path.Base(l.Entry.Name) == name {
			return &testedLock{
				entry: l.Entry, servers: l.Description.Servers, lease: l.Description.Lease,
				locks: (*runner.Locks)(nil).With(l.Entry),
			}
		}
	}
	t.Fatalf("%s has no lock named %q", f.path, name)
	return nil
}

func (f *guestFile) start() (_ *startedGuest, err error) {
	g := &startedGuest{}
	if g.directory, err = os.MkdirTemp("", "corpus"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			_ = os.RemoveAll(g.directory)
		}
	}()
	file, err := f.withLibraries(filepath.Join(g.directory, "source"))
	if err != nil {
		return nil, err
	}
	shim := filepath.Join(g.directory, "shim")
	if err := os.Mkdir(shim, 0o755); err != nil {
		return nil, err
	}
	launch, err := file.Prepare(context.Background(), shim)
	if err != nil {
		return nil, err
	}
	g.Guest, err = guest.Start(context.Background(), launch)
	return g, err
}

// withLibraries lets the file import its libraries. Node looks beside the file, so its directory is copied to scratch.
func (f *guestFile) withLibraries(scratch string) (guest.File, error) {
	switch extension := filepath.Ext(f.path); {
	case !f.libraries || extension == ".py":
		return guest.File{Path: f.path}, nil
	case extension == ".java":
		return guest.File{Path: f.path, Classpath: filepath.Join(installed, "maven", "lib", "*")}, nil
	}
	if err := os.CopyFS(scratch, os.DirFS(filepath.Dir(f.path))); err != nil {
		return guest.File{}, err
	}
	err := os.Symlink(filepath.Join(installed, "node", "node_modules"), filepath.Join(scratch, "node_modules"))
	return guest.File{Path: filepath.Join(scratch, filepath.Base(f.path))}, err
}

func closeGuests() {
	for _, g := range guests {
		g.Close()
		_ = os.RemoveAll(g.directory)
	}
	clear(guests)
}
