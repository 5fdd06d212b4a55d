package picklock

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/harness/driver"
	"github.com/picklock-dev/picklock/scenarios"
)

// defaultLease is the lease of a Lock that states none.
const defaultLease = 10 * time.Second

// Test runs the suite on a lock: hundreds of seeds of scenarios in which machines crash and pause, clocks are skewed,
// and requests and replies are delayed or lost. If the lock breaks a guarantee, the test fails with a list
// of its defects, and for each a shrunk counterexample and the command that replays it. It also fails if the suite
// could not be completed. With -v a pass logs what it covered; -short runs fewer seeds, and -failfast stops at the
// first defect.
//
// The lock runs only in worker processes: copies of the test binary, rebuilt with an instrumented standard library.
// Each worker runs the calling test function again, and what the lock stores in variables stays in the worker. Report
// failures from inside the lock, with t.Error or [Machine.Failf].
//
// Test seeds the global random generators, so it cannot be used with t.Parallel.
func Test(t *testing.T, lock Lock) {
	t.Helper()
	entry, err := lock.Entry(driver.LockName(t))
	if err != nil {
		t.Fatalf("picklock: %v", err)
	}
	driver.Test(t, entry, lock.Servers, lock.Lease)
}

// Entry validates the lock and gives it a name, for programs that run scenarios by themselves; see
// [runner.Locks.With]. A test needs only [Test].
func (l Lock) Entry(name string) (impl.Entry, error) {
	l.Lease = cmp.Or(l.Lease, defaultLease)
	if err := l.check(); err != nil {
		return impl.Entry{}, err
	}
	return l.withGate(*l.entry(name), "Lock")
}

// withGate adds the strict warnings and the accepted defects to an entry. subject is the type that declares them.
func (l Lock) withGate(entry impl.Entry, subject string) (impl.Entry, error) {
	entry.Strict = strings.Join(l.Strict, ",")
	if _, err := scenarios.ParseWarnings(entry.Strict); err != nil {
		return impl.Entry{}, fmt.Errorf("the %s's Strict: %w", subject, err)
	}
	var err error
	if entry.Known, err = l.known(); err != nil {
		return impl.Entry{}, fmt.Errorf("the %s's Known: %w", subject, err)
	}
	return checkingParameters(entry), nil
}
