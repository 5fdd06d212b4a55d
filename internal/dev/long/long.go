package long

import (
	"os"
	"testing"
)

// Tests reports whether tests are to take their time.
func Tests() bool { return os.Getenv("PICKLOCK_LONG") != "" }

// Only skips a test unless tests are to take their time.
func Only(t testing.TB) {
	t.Helper()
	if !Tests() {
		t.Skip("it takes seconds: set PICKLOCK_LONG=1")
	}
}
