package gates

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

// TestJobGates runs the default suite on the jobs and leader loops that passed with 136acdfb. It needs a python3 with
// redis-py, and installs the ioredis that they were recorded with.
func TestJobGates(t *testing.T) {
	if os.Getenv("PICKLOCK_GUEST_EXAMPLES") == "" {
		long.Missing(t, "PICKLOCK_GUEST_EXAMPLES is not set, so the guests' runtimes may be missing")
	}
	directory := t.TempDir()
	if err := cmp.Or(os.CopyFS(directory, os.DirFS("testdata/136acdfb")),
		os.CopyFS(directory, os.DirFS("../../../cmd/picklock/testdata/stored/136acdfb"))); err != nil {
		t.Fatal(err)
	}
	command := filepath.Join(directory, "picklock")
	run(t, "../../..", "go", "build", "-o", command, "./cmd/picklock")
	run(t, directory, long.Program(t, "npm"), "ci", "--ignore-scripts", "--no-audit", "--prefer-offline")
	files := []string{"job.py", "known_job.py", "known_long_job.py", "job.js", "leader.js", "known_leader.js"}
	for _, file := range files {
		t.Run(file, func(t *testing.T) { run(t, directory, command, "run", "--in", file, "--shrink-budget", "0s") })
	}
	t.Run("stored", func(t *testing.T) {
		for path, want := range map[string]string{
			"node-leader": "same run: hash 54aa342dc605ba27", "node-leader/shrunk.txt": "mutual-exclusion",
		} {
			replay := exec.CommandContext(t.Context(), command, "replay", path, "--in", "node-leader/leader.js")
			replay.Dir = directory
			output, err := replay.CombinedOutput()
			if replay.ProcessState.ExitCode() != 1 || !strings.Contains(string(output), want) {
				t.Errorf("%s: %v, want exit code 1 and %q\n%s", replay, err, want, output)
			}
		}
	})
}
