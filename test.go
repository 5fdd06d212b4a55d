package picklock

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/harness/launch"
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
	entry, err := lock.Entry(launch.LockName(t))
	if err != nil {
		t.Fatalf("picklock: %v", err)
	}
	launch.Test(t, entry, lock.Servers, lock.Lease)
}

// Entry validates the lock and gives it a name, for programs that run scenarios by themselves; see
// [runner.Locks.With]. A test needs only [Test].
func (l Lock) Entry(name string) (impl.Entry, error) {
	l.Lease = cmp.Or(l.Lease, defaultLease)
	if err := l.check(); err != nil {
		return impl.Entry{}, err
	}
	return l.withGate(*l.entry(name))
}

// withGate adds the strict warnings and the accepted defects to an entry. Without the simulator, their names are
// checked when the gate begins.
func (l Lock) withGate(entry impl.Entry) (impl.Entry, error) {
	entry.Strict = strings.Join(l.Strict, ",")
	for _, d := range l.Known {
		entry.Known = append(entry.Known, impl.KnownDefect(d))
	}
	if s := linked(); s != nil {
		if err := s.CheckNames(entry); err != nil {
			return impl.Entry{}, err
		}
	}
	return checkingParameters(entry), nil
}
