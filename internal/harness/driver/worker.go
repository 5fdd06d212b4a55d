package driver

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/internal/base/pipe/answers"
	"github.com/picklock-dev/picklock/internal/harness/launch"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/internal/harness/testbuild"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

const plainNote = "plain build; not covered: clock skew in package time, goroutine preemption, " +
	"process identity and package variables; select and math/rand/v2 are nondeterministic"

// worker starts a test binary for this test alone, with the test's own flags.
func (tr *trial) worker(program string) func(context.Context) *exec.Cmd {
	flags, covers := tr.WorkerFlags, tr.CoverFlags != nil && program == cmp.Or(tr.Build.Covering, tr.Build.Program)
	if covers {
		flags = slices.Concat(flags, tr.CoverFlags)
	}
	return func(ctx context.Context) *exec.Cmd {
		c := locktest.Worker(ctx, program, testbuild.StartFolder, []string{tr.lock.Test},
			slices.Concat(flags, tr.InputFlags(tr.workers.Add(1)))...)
		locktest.SetTemporary(c, tr.scratch)
		if covers {
			c.WaitDelay = 30 * time.Second // it writes its counters as it exits
		}
		return c
	}
}

// serving is this process as a worker, shared by the tests whose locks it runs; nil in any other process.
var serving = func() *campaign.Worker {
	if os.Getenv(campaign.ServeVariable) == "" || !testing.Testing() {
		return nil
	}
	runtime.MemProfileRate = 0 // nobody reads a worker's profile
	campaign.LeaveSignalsToParent()
	return campaign.NewWorker(os.Stdin, answers.Writer)
}()

// blockNameLookups keeps machines from resolving names in the real world.
var blockNameLookups = sync.OnceFunc(func() {
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return nil, errors.New("a library that connects by itself needs the instrumented build")
	}}
	_, _ = net.LookupHost("picklock") // what the resolver makes at first must not belong to a run
})

// ServeAll makes the calling test the worker of all these locks, until the parent process has no more tasks.
func ServeAll(t *testing.T, locks []impl.Entry) error {
	chance.Prepare(t)
	for _, lock := range locks {
		serving.Locks = serving.Locks.With(lock)
	}
	return serveTasks(t, "")
}

// serve runs seeds for the parent process, as long as they are for this lock.
func serve(t *testing.T, lock impl.Entry) error {
	serving.Locks = serving.Locks.With(lock)
	return serveTasks(t, lock.Name)
}

// serveTasks runs the tasks for the named lock, or for any lock if name is empty.
func serveTasks(t *testing.T, name string) error {
	if answers.Writer == io.Discard && os.Getenv(locktest.DebugVariable) == "" {
		fmt.Fprintln(os.Stderr, "the test binary has started itself again, and that process cannot answer picklock; "+
			"call m.Run in TestMain if "+campaign.ServeVariable+" is set")
		os.Exit(1) // a test that merely fails is repeated, while the parent waits
	}
	blockNameLookups()
	defer launch.FlushInputs()
	failedBefore := t.Failed() // the parent has run the same code and reports that
	serving.AfterRun = func() {
		if t.Failed() && !failedBefore { // the plain build cannot intercept t.Error
			os.Exit(1)
		}
	}
	more, err := serving.Serve(name)
	if !more { // the process ends as any test does, so that a TestMain can clean up
		_ = flag.Set("test.count", "1")
		if os.Getenv(locktest.DebugVariable) != "" { // the worker's PASS would read as the lock's verdict
			os.Stdout, _ = os.OpenFile(os.DevNull, os.O_WRONLY, 0)
		}
	}
	return err
}
