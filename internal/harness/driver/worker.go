package driver

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// chooseBuild makes the instrumented worker, or takes this binary if the plain build is asked for.
func (tr *trial) chooseBuild(ctx context.Context) (err error) {
	switch buildFlag.String() {
	case locktest.Plain:
		tr.plain, tr.build = true, &locktest.Self{}
		tr.build.Program, err = os.Executable()
		return err
	case "", locktest.Instrumented:
		tr.build, err = locktest.BuildSelf(ctx, tr.t.TempDir)
	default:
		return fmt.Errorf("-picklock.build %s: want %s or %s", buildFlag.String(), locktest.Instrumented, locktest.Plain)
	}
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return errors.New("incomplete: -timeout ended during the instrumented build, which compiles the standard " +
			"library the first time: raise -timeout")
	case errors.Is(err, locktest.ErrNotLinked):
		return fmt.Errorf("unknown: %w", err)
	case errors.Is(err, locktest.ErrUnavailable):
		return fmt.Errorf("unknown: %w; -picklock.build=plain runs without it, and finds fewer bugs", err)
	}
	return fmt.Errorf("the instrumented build failed (-picklock.build=plain runs without it): %w", err)
}

const plainNote = "plain build; not covered: clock skew in package time, goroutine preemption, " +
	"process identity and package variables; select and math/rand/v2 are nondeterministic"

// worker starts a test binary for this test alone, with the test's own flags.
func (tr *trial) worker(program string) func(context.Context) *exec.Cmd {
	covers := testing.CoverMode() != "" && program == cmp.Or(tr.build.Covering, tr.build.Program)
	var flags []string
	flag.Visit(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "test.") || f.Name == "test.short" || covers && f.Name == "test.gocoverdir" {
			flags = append(flags, "-"+f.Name+"="+f.Value.String())
		}
	})
	return func(ctx context.Context) *exec.Cmd {
		c := locktest.Worker(ctx, program, locktest.StartFolder, []string{tr.lock.Test},
			slices.Concat(flags, tr.inputs.flags())...)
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
	runtime.MemProfileRate = 0  // nobody reads a worker's profile
	signal.Ignore(os.Interrupt) // it reaches all processes of a terminal, and the parent decides
	// Nothing that the test prints may get between the answers, not even through a logger that already has os.Stdout.
	answers := *os.Stdout
	*os.Stdout = *os.Stderr
	return campaign.NewWorker(os.Stdin, &answers)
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
	blockNameLookups()
	defer flushInputs()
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
