package corpus

import (
	"context"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/harness/driver"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/internal/harness/testbuild"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// testedLock is a design with one bug, or its twin.
type testedLock struct {
	entry   impl.Entry
	servers int
	lease   time.Duration // as declared; 0 = none
	locks   *runner.Locks
	worker  *worker // that runs it; nil = this process does
}

// inWorker reports whether the row's lock is Go code that needs the instrumented binary.
func (r row) inWorker() bool { return r.design.lock != nil || r.design.function != nil }

// lock makes the row's design with a bug.
func (r row) lock(t testing.TB, bug string) *testedLock {
	t.Helper()
	var l testedLock
	var err error
	switch {
	case r.design.builtin != "":
		l.entry, err = runner.Lookup(r.design.builtin)
	case r.design.guest != nil:
		return r.design.guest.lock(t, bug)
	case r.design.function != nil:
		l.entry, err = r.design.function(bug, r.lockName(bug))
		l.servers, l.lease = r.design.servers, l.entry.Lease
	default:
		lock := r.design.lock(bug)
		l.servers, l.lease = lock.Servers, lock.Lease
		l.entry, err = lock.Entry(r.lockName(bug))
	}
	if err != nil {
		t.Fatalf("%s: %v", r.name(), err)
	}
	return &l
}

func (l *testedLock) description() campaign.Description {
	return campaign.DescriptionOf(l.entry, l.servers, l.entry.Lease)
}

// onlyVariable names the one lock that a worker serves. Such a worker starts faster.
const onlyVariable = "PICKLOCK_CORPUS_LOCK"

// workerCommand starts the instrumented binary as the worker of one lock, or of all if only is empty.
func workerCommand(program, only string) func(context.Context) *exec.Cmd {
	return func(ctx context.Context) *exec.Cmd {
		command := locktest.Worker(ctx, program, testbuild.StartFolder, []string{"TestRows"})
		command.Env = append(command.Env, onlyVariable+"="+only)
		return command
	}
}

// serve makes this process a worker.
func serve(t *testing.T) {
	var entries []impl.Entry
	seen, only := map[string]bool{}, os.Getenv(onlyVariable)
	for _, r := range allRows() {
		for _, bug := range []string{r.bug, ""} {
			if name := r.lockName(bug); !seen[name] && r.inWorker() && (only == "" || only == name) {
				seen[name], entries = true, append(entries, r.lock(t, bug).entry)
			}
		}
	}
	if err := driver.ServeAll(t, entries); err != nil {
		t.Fatal(err)
	}
}

// worker is a process of the instrumented binary. If a lock kills it, another takes its place.
type worker struct {
	campaign.TestBinary
	program string
}

// lock makes the row's design with a bug, to be run by this worker.
func (w *worker) lock(t *testing.T, r row, bug string) *testedLock {
	t.Helper()
	l := r.lock(t, bug)
	if r.inWorker() {
		l.locks, l.worker = w.Add(nil, l.description()), w
	}
	return l
}

// forEachRow runs a parallel subtest for each row, with one of the workers. In a worker it serves them.
func forEachRow(t *testing.T, test func(*testing.T, row, *worker)) {
	forSomeRows(t, func(row) bool { return true }, test)
}

// forSomeRows is forEachRow for the rows that are chosen.
func forSomeRows(t *testing.T, chosen func(row) bool, test func(*testing.T, row, *worker)) {
	switch {
	case os.Getenv(campaign.ServeVariable) != "":
		serve(t)
		return
	case os.Getenv(campaign.DescribeVariable) != "":
		t.Skip("picklock run --in does not list the corpus")
	}
	build := sync.OnceValues(func() (*testbuild.Self, error) { return testbuild.BuildSelf(t.Context(), t.TempDir) })
	idle := make(chan *worker, runtime.GOMAXPROCS(0))
	for range cap(idle) {
		w := &worker{}
		t.Cleanup(w.Close)
		idle <- w
	}
	for _, r := range allRows() {
		if !chosen(r) {
			continue
		}
		t.Run(r.name(), func(t *testing.T) {
			t.Parallel()
			r.skipIfUnavailable(t)
			w := <-idle
			defer func() { idle <- w }()
			if r.inWorker() {
				self, err := build()
				if err != nil {
					t.Fatal(err)
				}
				w.program, w.Command = self.Program, workerCommand(self.Program, "")
			} else if r.design.guest != nil {
				guestsRun.Lock()
				defer guestsRun.Unlock()
			}
			test(t, r, w)
		})
	}
	t.Cleanup(closeGuests)
}
