package generated

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/picklock-dev/picklock/internal/harness/guest"
	"github.com/picklock-dev/picklock/internal/tests/programs/generated/point"
	"github.com/picklock-dev/picklock/internal/tests/programs/generated/program"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// nodeModules are those of examples/guests/node, in a copy that .ci/setup.sh makes or else in place.
func nodeModules() string {
	if installed := os.Getenv("PICKLOCK_GUEST_EXAMPLES"); installed != "" {
		return filepath.Join(installed, "node", "node_modules")
	}
	modules, _ := filepath.Abs("../../../../examples/guests/node/node_modules")
	return modules
}

// requireRuntime skips a point whose runtime or Redis client is missing. With CI=true it fails instead.
func requireRuntime(t *testing.T, language string) {
	t.Helper()
	check := map[string][]string{
		"python": {"python3", "-c", "import redis"},
		"node":   {"node", "-e", "require(process.argv[1])", filepath.Join(nodeModules(), "ioredis")},
		"java":   {"javac", "-version"},
	}[language]
	if err := exec.CommandContext(t.Context(), check[0], check[1:]...).Run(); err != nil && os.Getenv("CI") == "true" {
		t.Fatalf("%q: %v", check, err)
	} else if err != nil {
		t.Skipf("%q: %v", check, err)
	}
}

// startGuest starts the program of a point in Python, Node or Java. Its runs are made in this process.
func startGuest(t *testing.T, p point.Point) subject {
	t.Helper()
	requireRuntime(t, p.Language())
	source := t.TempDir()
	file, err := program.WriteGuest(p, source)
	if err == nil && p.Has("node") {
		err = os.Symlink(nodeModules(), filepath.Join(source, "node_modules"))
	}
	if err != nil {
		t.Fatal(err)
	}
	launch, err := guest.File{Path: file}.Prepare(t.Context(), t.TempDir())
	if err != nil {
		t.Fatalf("%s: %v", p, err)
	}
	g, err := guest.Start(t.Context(), launch)
	if err != nil {
		t.Fatalf("%s: %v", p, err)
	}
	if len(g.Locks) != 1 {
		g.Close()
		t.Fatalf("%s declares %d subjects, want one", p, len(g.Locks))
	}
	lock := g.Locks[0]
	return subject{lock: lock.Description, locks: (*runner.Locks)(nil).With(lock.Entry), close: func() { g.Close() }}
}
