package driver

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/confine"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/sim"
)

var workerGuard = sync.OnceValues(confine.Self)

// seals are by the names of locks. A worker of several comes back to each test again and again.
var seals = map[string]*sim.Seal{}

// serveConfined is serve under confinement, unless the lock has turned that off. The test's own setup and cleanup are
// not confined.
func serveConfined(t *testing.T, lock impl.Entry) error {
	if !lock.Confined {
		return serve(t, lock)
	}
	seal := cmp.Or(seals[lock.Name], &sim.Seal{})
	seals[lock.Name] = seal
	lift := seal.Apply()
	defer lift()
	var running atomic.Pointer[sim.Proxy]
	construct := lock.New
	lock.New = func(env impl.Environment, settings impl.Settings) (impl.Lock, error) {
		running.Store(new(sim.CurrentProxy()))
		seal.RepeatRefusal()
		return construct(env, settings)
	}
	guard, err := workerGuard()
	if err != nil && confine.Available() == nil {
		return fmt.Errorf("confining the worker: %w", err)
	} else if err != nil {
		return serve(t, lock) // the parent has warned
	}
	temporary := os.Getenv(locktest.TemporaryVariable)
	if temporary == "" { // as under a debugger
		temporary = t.TempDir()
		t.Setenv("TMPDIR", temporary)
		temporary = filepath.Dir(temporary) // it has the test's other temporary directories too
	}
	guard.Enforce(confine.NewPolicy(append([]string{temporary}, lock.Writable...), func(a confine.Access) {
		// A goroutine of the test, such as an exporter of metrics, is refused too, but that says nothing about a run.
		if process := running.Load(); process != nil && !sim.IsAccessFromOutside() {
			process.Refuse(a.Refusal("Writable"))
		}
	}))
	defer guard.Enforce(nil)
	return serve(t, lock)
}
