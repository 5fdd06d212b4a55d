package chance

import (
	"math/rand"
	"os"
	"strings"
	"testing"
	"testing/cryptotest"
	"time"
)

// Prepare makes Seed possible until t ends. It fails a parallel test.
func Prepare(t *testing.T) {
	t.Helper()
	if !prepare(t) {
		t.Fatal("picklock: Test seeds the global random generators, so it cannot run in parallel: " +
			"remove t.Parallel here and in the tests around it")
	}
	t.Cleanup(func() { seedMath(time.Now().UnixNano()) })
}

// prepare reports whether the process can be prepared: for parallel tests package testing panics.
func prepare(t *testing.T) (ok bool) {
	defer func() { ok = recover() == nil }()
	const seedable = "randseednop=0" // rand.Seed does nothing without it
	if settings := os.Getenv("GODEBUG"); !strings.Contains(settings, seedable) {
		t.Setenv("GODEBUG", strings.TrimPrefix(settings+","+seedable, ","))
	}
	Seed(t, 0)
	return true
}

// Seed gives the process its randomness until the next call, or until t ends.
func Seed(t *testing.T, seed uint64) {
	if !testing.Testing() {
		return // the lock is a guest, which has generators of its own
	}
	cryptotest.SetGlobalRandom(t, seed)
	seedMath(int64(seed))
}

func seedMath(seed int64) {
	//nolint:staticcheck // SA1019: there is no other way to seed what libraries draw from
	rand.Seed(seed)
}
