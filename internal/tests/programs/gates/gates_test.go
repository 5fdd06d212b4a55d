package gates

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/tests/programs/defects"
)

// TestGoGate runs the default suite on a lock whose release does not check the owner. The entry is the one that
// f047e30a printed. With -short, its count is not checked.
func TestGoGate(t *testing.T) {
	if !testing.Short() {
		long.ForRelease(t)
	}
	plain := slices.IndexFunc(defects.Subjects, func(s defects.Subject) bool { return s.Name == "plain" })
	lock := defects.Subjects[plain].With("owner")
	lock.Known = []picklock.Defect{
		{Name: "overlap/deleted/release", Seeds: 63, Signatures: "Unlock: DEL", Needs: "no fault", Reason: "a test"},
	}
	picklock.Test(t, lock)
}

// TestGuestGates does the same for a job in each of Python, Node and Java. It needs javac, a python3 with redis-py,
// and the packages of guests/node. In internal/tests/programs:
//
//	npm ci --prefix ../../../examples/guests/node
//	PICKLOCK_GUEST_EXAMPLES=$PWD/../../../examples/guests go test ./gates -run TestGuestGates
func TestGuestGates(t *testing.T) {
	directory, command := unpack(t, "f047e30a")
	modules := filepath.Join(os.Getenv("PICKLOCK_GUEST_EXAMPLES"), "node", "node_modules")
	err := os.Symlink(modules, filepath.Join(directory, "node_modules"))
	if err != nil {
		t.Fatal(err)
	}
	for file, defect := range map[string]string{
		"handler.py":  "python/Job: data/stale/unlocked-read",
		"job.js":      "node/job: overlap/unlocked/error",
		"Report.java": "java/Report: overlap/deleted/release",
	} {
		t.Run(file, func(t *testing.T) {
			output := run(t, directory, command, "run", "--in", file, "--shrink-budget", "0s")
			if !strings.Contains(output, "accepted for "+defect) || strings.Contains(output, " in 0 seeds") {
				t.Errorf("want each accepted defect to occur:\n%s", output)
			}
		})
	}
}

// unpack copies a directory of testdata, and builds the command in the copy.
func unpack(t *testing.T, name string) (directory, command string) {
	t.Helper()
	long.ForRelease(t)
	if os.Getenv("PICKLOCK_GUEST_EXAMPLES") == "" {
		long.Missing(t, "PICKLOCK_GUEST_EXAMPLES does not name examples/guests with its libraries")
	}
	directory = t.TempDir()
	err := os.CopyFS(directory, os.DirFS(filepath.Join("testdata", name)))
	if err != nil {
		t.Fatal(err)
	}
	command = filepath.Join(directory, "picklock")
	run(t, "../../../..", "go", "build", "-o", command, "./cmd/picklock")
	return directory, command
}

// run fails the test unless the program exits with 0, and returns its output.
func run(t *testing.T, directory, program string, args ...string) string {
	t.Helper()
	command := exec.CommandContext(t.Context(), program, args...)
	command.Dir = directory
	output, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, output)
	}
	return string(output)
}
