// Package driver is what picklock.Test does: it reads the flags, starts workers, runs the gate and logs its result.
package driver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/internal/base/confine"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/gate"
	"github.com/picklock-dev/picklock/internal/harness/live"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// Test tests a lock, or does what the process that started this one asks for. servers and lease are the lock's.
// The lease is 0 if the lock declares none, and the entry then has the default.
func Test(t *testing.T, entry impl.Entry, servers int, lease time.Duration) {
	t.Helper()
	strict, err := scenarios.ParseWarnings(strictFlag.String())
	if err != nil {
		t.Fatalf("picklock: -picklock.strict: %v", err)
	}
	if ignore, err := truth("ignoreknown", ignoreKnownFlag); err != nil {
		t.Fatalf("picklock: %v", err)
	} else if ignore {
		entry.Known = nil
	}
	chance.Prepare(t)
	description := campaign.DescriptionOf(entry, servers, cmp.Or(lease, entry.Lease))
	description.Version, description.Test, description.DefaultLease = artifact.Version(), t.Name(), lease == 0
	description.RacesUnchecked = !sim.DetectsRaces
	switch {
	case os.Getenv(campaign.DescribeVariable) != "":
		description.Unconfinable = entry.Confined && confine.Available() != nil
		err = campaign.Describe(description)
	case os.Getenv(campaign.ServeVariable) != "": // a worker must confine itself before it calls confine.Available
		err = serveConfined(t, entry)
	default:
		description.Unconfinable = entry.Confined && confine.Available() != nil
		warnIfUnconfined(entry)
		err = (&trial{t: t, lock: description, strict: strict}).run()
	}
	if err != nil {
		t.Fatalf("picklock: %v", err)
	}
}

// calls counts the calls of Test in each running test.
var calls = map[*testing.T]int{} // tests that get here are not parallel

// LockName names a lock after its test. A test's further locks are numbered, or a worker would run the first for all.
func LockName(t *testing.T) string {
	name := strings.NewReplacer("!", "-", "+", "-").Replace(t.Name())
	if calls[t]++; calls[t] > 1 {
		return fmt.Sprintf("%s.%d", name, calls[t])
	}
	t.Cleanup(func() { delete(calls, t) })
	return name
}

// trial is one call of Test in the process that go test started.
type trial struct {
	t     *testing.T
	lock  campaign.Description
	locks *runner.Locks // run the lock in a worker
	// build is the workers' binary. plain says that it is not instrumented.
	build  *locktest.Self
	plain  bool
	inputs *workerInputs
	// scratch is the workers' temporary directory.
	scratch string

	strict   []scenarios.Warning
	budget   time.Duration
	failFast bool
	results  results
	// deadline is when the seeds must end, so that -timeout leaves time for the report. It is zero without a -timeout.
	deadline time.Time
	log      live.Log
}

// run fails the test for what it finds. An error says that it could not look.
func (tr *trial) run() (err error) {
	tr.t.Helper()
	if tr.results, err = readFormats(); err != nil {
		return err
	}
	s, text, err := tr.test()
	if err != nil {
		return errors.Join(err, tr.results.addError(tr.lock.Name, err))
	}
	return tr.results.add(s, text)
}

// test starts the workers, runs the gate and logs its result. It also returns the text of that.
func (tr *trial) test() (s summary.Summary, text string, err error) {
	tr.t.Helper()
	binary := &campaign.TestBinary{}
	tr.locks = binary.Add(nil, tr.lock)
	o, err := tr.readOptions()
	if err != nil {
		return s, "", err
	}
	seeding, reporting := tr.beforeTimeout()
	tr.log = live.NewLog(time.Now())
	if tr.While(live.Building, func() { err = tr.chooseBuild(seeding) }); err != nil {
		return s, "", err
	}
	if logsInputs() {
		tr.inputs = &workerInputs{folder: tr.t.TempDir()}
	}
	tr.scratch, err = os.MkdirTemp(os.Getenv("GOTMPDIR"), "") // a short path leaves room for the names of Unix sockets
	if err != nil {
		return s, "", err
	}
	defer os.RemoveAll(tr.scratch)
	binary.Command = tr.worker(tr.build.Program)
	defer binary.Close()
	o.Campaign.Workers, o.PlainBuild, o.Deadline = binary.Workers(runtime.GOMAXPROCS(0)), tr.plain, tr.deadline
	if o.RegressionCases, err = tr.regressionCases(); err != nil {
		return s, "", err
	}

	result, err := gate.Run(reporting, tr.withBudget(o))
	if _, isOption := errors.AsType[*gate.WriteError](err); isOption {
		return s, "", fmt.Errorf("-picklock.%w", err)
	} else if err != nil {
		return s, "", errors.New(artifact.Lines(err.Error()))
	}
	text = tr.report(&result)
	if err = writeIndex(&result); err == nil && result.Conclusion == campaign.AsExpected {
		err = tr.collectCoverage(seeding, o.Campaign)
	}
	binary.Close()
	return result.Summary, text, cmp.Or(err, tr.inputs.adopt())
}

// collectCoverage runs the suite once more, if that takes a binary of its own.
func (tr *trial) collectCoverage(ctx context.Context, suite campaign.Campaign) error {
	if tr.build.Covering == "" {
		return nil
	}
	suite.Workers = campaign.Workers{Number: suite.Workers.Number, Command: tr.worker(tr.build.Covering)}
	suite.Progress = tr.Progress
	_, err := suite.Run(ctx)
	return err
}

// beforeTimeout returns contexts that are cancelled before go test's -timeout kills the process: first that of the
// seeds, and then that of the report. Each leaves a twentieth of the remaining time, and between 1 and 15 seconds.
func (tr *trial) beforeTimeout() (seeding, reporting context.Context) {
	timeout, limited := tr.t.Deadline()
	if !limited {
		return tr.t.Context(), tr.t.Context()
	}
	left := time.Until(timeout)
	reserve := min(max(left/20, time.Second), 15*time.Second, left/4)
	until := func(end time.Time) context.Context {
		ctx, cancel := context.WithCancel(tr.t.Context())
		tr.t.Cleanup(cancel)
		time.AfterFunc(time.Until(end), cancel)
		return ctx
	}
	tr.deadline = timeout.Add(-2 * reserve)
	return until(tr.deadline), until(timeout.Add(-reserve))
}
