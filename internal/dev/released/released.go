// Package released builds programs on the code of the previous release, for tests of rolling upgrades.
package released

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

const commit = "21449377"

// Build compiles the file of a main package inside the tree of that release, and returns the path of the program. The
// program may import the built-in locks. It needs git and the project's history.
func Build(t testing.TB, mainFile string) string {
	t.Helper()
	git, dir := long.Program(t, "git"), t.TempDir()
	root, err := exec.CommandContext(t.Context(), git, "rev-parse", "--show-toplevel").Output()
	var archive []byte
	if err == nil {
		archive, err = exec.CommandContext(t.Context(), git, "-C", strings.TrimSpace(string(root)),
			"archive", commit, "go.mod", "go.sum", "impl", "internal/base").Output()
	}
	if err != nil {
		long.Missing(t, "the test needs commit %s in the history: %v", commit, err)
	}
	source, err := os.ReadFile(mainFile)
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "main.go"), source, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	extract := exec.CommandContext(t.Context(), long.Program(t, "tar"), "-x")
	extract.Stdin = bytes.NewReader(archive)
	build := exec.CommandContext(t.Context(), long.Program(t, "go"), "build", "-buildvcs=false", "-o", "released", ".")
	for _, command := range []*exec.Cmd{extract, build} {
		command.Dir = dir
		if out, err := command.CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", command.Args, err, out)
		}
	}
	return filepath.Join(dir, "released")
}
