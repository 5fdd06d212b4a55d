package long

import (
	"os"
	"os/exec"
	"testing"
)

// Required reports whether a test must fail, not skip, if something that it needs is missing. That is so when CI is
// "true", as .ci/run sets it.
func Required() bool { return os.Getenv("CI") == "true" }

// Missing ends a test that lacks something: it skips, or fails if the test is [Required].
func Missing(t testing.TB, format string, args ...any) {
	t.Helper()
	if Required() {
		t.Fatalf(format, args...)
	}
	t.Skipf(format, args...)
}

// Program returns the path of a program that a test needs, or calls [Missing].
func Program(t testing.TB, name string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		Missing(t, "the test needs a program: %v", err)
	}
	return path
}
