package picklock

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/chance"
	"github.com/picklock-dev/picklock/internal/harness/kept"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// defaultLease is the lease of a Lock that states none.
const defaultLease = 10 * time.Second

// Test runs the suite on a lock: hundreds of seeds of scenarios in which machines crash and pause, clocks are skewed,
// and requests and replies are delayed or lost. If the lock breaks a guarantee, the test fails with a shrunk
// counterexample and the command that replays it. It also fails if the suite could not be completed. With -v a pass
// logs what it covered; -short runs fewer seeds.
//
// The lock runs only in worker processes: copies of the test binary, rebuilt with an instrumented standard library.
// Each worker runs the calling test function again, and what the lock stores in variables stays in the worker. Report
// failures from inside the lock, with t.Error or [Machine.Failf].
//
// Test seeds the global random generators, so it cannot be used with t.Parallel.
func Test(t *testing.T, lock Lock) {
	t.Helper()
	lock.Lease = cmp.Or(lock.Lease, defaultLease)
	if err := lock.check(); err != nil {
		t.Fatalf("picklock: %v", err)
	}
	strict, err := strictWarnings(lock)
	if err != nil {
		t.Fatalf("picklock: %v", err)
	}
	chance.Prepare(t)
	entry := lock.entry(lockName(t))
	description := campaign.Description{
		Version: kept.Version(), Test: t.Name(), Name: entry.Name, Backend: entry.Backend, Guarantees: entry.Guarantees,
		Servers: lock.Servers, Lease: lock.Lease,
	}
	switch {
	case os.Getenv(campaign.DescribeVariable) != "":
		err = campaign.Describe(description)
	case os.Getenv(campaign.ServeVariable) != "":
		err = serve(t, entry)
	default:
		err = (&trial{t: t, lock: description, strict: strict}).run()
	}
	if err != nil {
		t.Fatalf("picklock: %v", err)
	}
}

// calls counts the calls of Test in each running test.
var calls = map[*testing.T]int{} // tests that get here are not parallel

// lockName names a lock after its test. A test's further locks are numbered, or a worker would run the first for all.
func lockName(t *testing.T) string {
	name := strings.NewReplacer("!", "-", "+", "-").Replace(t.Name())
	if calls[t]++; calls[t] > 1 {
		return fmt.Sprintf("%s.%d", name, calls[t])
	}
	t.Cleanup(func() { delete(calls, t) })
	return name
}

// trial is one call of Test in the process that go test started.
type trial struct {
	t    *testing.T
	lock campaign.Description
	// build is the workers' binary. If that is the plain build, whyPlain gives the reason.
	build    *locktest.Self
	whyPlain string

	strict            []scenarios.Warning
	budget, shrinking time.Duration
	replayed          int // saved failures
}

// run fails the test for what it finds. An error says that it could not look.
func (tr *trial) run() error {
	tr.t.Helper()
	suite, err := tr.configure()
	if err != nil {
		return err
	}
	ctx := tr.beforeTimeout(2)
	if err := tr.chooseBuild(ctx); err != nil {
		return err
	}
	single := &campaign.TestBinary{Command: tr.worker(tr.build.Program)}
	defer single.Close()
	single.Register(tr.lock)
	suite.Workers = campaign.Workers{Number: runtime.GOMAXPROCS(0), Command: single.Command}
	if failure, err := tr.replaySaved(); err != nil {
		return err
	} else if failure != "" {
		tr.t.Error(failure)
		return nil
	}
	rows, err := tr.search(ctx, *suite)
	if err != nil {
		return err
	}
	failures := append(tr.failures(rows), tr.strictFailures(rows)...)
	for _, failure := range failures {
		tr.t.Error(failure)
	}
	if len(failures) > 0 {
		return nil
	}
	tr.t.Log(tr.summary(rows))
	if tr.build.Covering != "" {
		suite.Workers.Command = tr.worker(tr.build.Covering)
		_, err = suite.Run(ctx)
	}
	return err
}

// configure reads the options.
func (tr *trial) configure() (c *campaign.Campaign, err error) {
	if tr.shrinking, err = duration("shrink", *shrinkFlag, 0, search.ShrinkTimeCap); err != nil {
		return nil, err
	}
	if tr.budget, err = duration("budget", *budgetFlag, 1, 0); err != nil {
		return nil, err
	}
	c = &campaign.Campaign{
		Scenarios: tr.lock.Suite(), Implementations: []string{tr.lock.Name}, Until: []runner.Wanted{{}},
	}
	if err = choose(c); testing.Short() {
		for _, s := range c.Scenarios {
			s.Seeds = min(s.Seeds, shortSeeds)
		}
	}
	return c, err
}

// beforeTimeout returns a context that is cancelled before go test's -timeout kills the process. It leaves a number of
// reserves, each a twentieth of the remaining time and between 1 and 15 seconds.
func (tr *trial) beforeTimeout(reserves time.Duration) context.Context {
	ctx, cancel := context.WithCancel(tr.t.Context())
	tr.t.Cleanup(cancel)
	if deadline, limited := tr.t.Deadline(); limited {
		left := time.Until(deadline)
		time.AfterFunc(left-min(reserves*min(max(left/20, time.Second), 15*time.Second), left/2), cancel)
	}
	return ctx
}

// extraSeeds are those of each scenario that a budget adds. They lie beyond all default seeds.
var extraSeeds = scenarios.Seeds{{First: 1001, Last: 100_000_000}}

// search runs the suite. A budget limits the seeds that an option asks for, and adds to the default ones.
func (tr *trial) search(ctx context.Context, suite campaign.Campaign) ([]*campaign.Row, error) {
	if tr.budget == 0 {
		return suite.Run(ctx)
	}
	spent, cancel := context.WithTimeout(ctx, tr.budget)
	defer cancel()
	if *seedFlag != "" || *seedsFlag != "" {
		suite.Enough = spent.Done()
		return suite.Run(ctx)
	}
	rows, err := suite.Run(ctx)
	if err != nil || campaign.FirstCatch(rows) != nil || kept.FirstCrash(rows) != nil || len(tr.incomplete(rows)) > 0 {
		return rows, err
	}
	suite.Seeds, suite.Enough = extraSeeds, spent.Done()
	more, err := suite.Run(tr.t.Context())
	for _, row := range more {
		if row.Ran > 0 {
			row.Judgement.Reasons = slices.DeleteFunc(row.Judgement.Reasons, func(r campaign.Reason) bool {
				return r.Kind == campaign.KindUntested && !gaveUp(row) // the default seeds have exercised the scenario
			})
			rows = append(rows, row)
		}
	}
	return rows, err
}

func gaveUp(row *campaign.Row) bool {
	return slices.ContainsFunc(row.Properties, func(p tally.Property) bool { return p.GaveUp > 0 })
}
