package long

import (
	"flag"
	"os"
	"testing"
)

// All reports whether the slow tests run too. Tests that -run selects always do, and so do those that -rewrite may have
// to update.
func All() bool {
	return Tests() || os.Getenv("PICKLOCK_ALL") != "" || given("test.run") || given("test.bench") || given("rewrite")
}

// Slow leaves a test out of a plain run of go test. Use it from about half a CPU second.
func Slow(t testing.TB) {
	t.Helper()
	if !All() {
		t.Skip("it is slow: set PICKLOCK_ALL=1, or select it with -run")
	}
}

func given(name string) bool {
	f := flag.Lookup(name)
	return f != nil && f.Value.String() != f.DefValue
}
