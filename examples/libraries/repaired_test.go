package libraries

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The scenario that shows finding 8 passes once a refusal is counted before the goroutine that reads the count starts.
func TestRepairedRueidislock(t *testing.T) {
	const module = "github.com/redis/rueidis"
	folder := t.TempDir()
	library, modfile := filepath.Join(folder, "rueidis"), filepath.Join(folder, "go.mod")
	if err := os.CopyFS(library, os.DirFS(goCommand(t, "list", "-m", "-f={{.Dir}}", module))); err != nil {
		t.Fatal(err)
	}
	source := filepath.Join(library, "rueidislock", "lock.go")
	const count, start = "atomic.AddInt32(&failures, 1)", "go monitoring("
	copyReplacing(t, source, source, count, "", start, "if err != nil { "+count+" }; "+start)
	copyReplacing(t, "../go.mod", modfile)
	copyReplacing(t, "../go.sum", filepath.Join(folder, "go.sum"))
	goCommand(t, "mod", "edit", "-replace="+module+"="+library, modfile)

	t.Setenv(flawed, "1")
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -modfile="+modfile)
	const test = "TestLibraries/rueidislock/preempted-threads"
	out := goCommand(t, "test", "-v", "-vet=off", "-run="+test, "-picklock.scenario=preempted-threads",
		"-picklock.seeds=100", "-picklock.oversleep=false", "-picklock.build=instrumented", "-picklock.out="+t.TempDir())
	if !strings.Contains(out, "--- PASS: "+test) || strings.Contains(out, "could not be instrumented") {
		t.Errorf("the repaired lock was not tested:\n%s", out)
	}
}

func goCommand(t *testing.T, arguments ...string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "go", arguments...).CombinedOutput()
	if err != nil {
		t.Fatalf("go %s: %v\n%s", arguments[0], err, out)
	}
	return strings.TrimSpace(string(out))
}

// copyReplacing copies a file, with the pairs of old and new text of a strings.Replacer.
func copyReplacing(t *testing.T, from, to string, pairs ...string) {
	t.Helper()
	text, err := os.ReadFile(from)
	if err == nil {
		err = os.WriteFile(to, []byte(strings.NewReplacer(pairs...).Replace(string(text))), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}
