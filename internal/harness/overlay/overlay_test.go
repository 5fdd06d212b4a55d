package overlay

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	_ "github.com/picklock-dev/picklock/sim/redis" // so that go test keeps no result from before a change of it or of sim

	"github.com/picklock-dev/picklock/internal/dev/long"
)

// TestMachineClocks builds the tests in testdata/clocks with machine clocks and runs them on one and two processors.
func TestMachineClocks(t *testing.T) {
	long.ForChange(t)
	long.SkipUnderRace(t)
	long.Program(t, "go")
	sources, err := filepath.Glob("testdata/clocks/*.go")
	if err != nil || len(sources) == 0 {
		t.Fatalf("no tests to build: %v", err)
	}
	for _, source := range sources { // go test keeps a result until a file changes that was looked at
		if _, err := os.Stat(source); err != nil {
			t.Fatal(err)
		}
	}
	program := filepath.Join(t.TempDir(), "clocks.test")
	build, err := Command(".", "test", append(CompilerFlags(), "-c", "-vet=off", "-o", program, "./testdata/clocks")...)
	if err != nil {
		t.Fatal(err)
	}
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", build, err, out)
	}
	if out, err := exec.Command(program, "-test.cpu=1,2").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
