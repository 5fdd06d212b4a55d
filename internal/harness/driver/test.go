// Package driver is what picklock.Test does: it reads the options, starts workers, runs the suite and reports.
package driver

import (
	"context"
	"flag"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/internal/explain/passing"
	"github.com/picklock-dev/picklock/internal/explain/severity"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/budget"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/defects"
	"github.com/picklock-dev/picklock/internal/harness/live"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/reports/index"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// Test tests a lock, or does what the process that started this one asks for. servers and lease are the lock's.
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
	description := campaign.DescriptionOf(entry, servers, lease)
	description.Version, description.Test = artifact.Version(), t.Name()
	switch {
	case os.Getenv(campaign.DescribeVariable) != "":
		err = campaign.Describe(description)
	case os.Getenv(campaign.ServeVariable) != "":
		err = serveConfined(t, entry)
	default:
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
	// build is the workers' binary. If that is the plain build, whyPlain gives the reason.
	build    *locktest.Self
	whyPlain string
	inputs   *workerInputs

	strict            []scenarios.Warning
	budget, shrinking time.Duration
	failFast          bool
	recording         bool
	records           passing.Records
	replayed          int // saved failures
	firstSeen         defects.FirstSeen
	log               live.Log
}

// run fails the test for what it finds. An error says that it could not look.
func (tr *trial) run() error {
	tr.t.Helper()
	single := &campaign.TestBinary{}
	tr.locks = single.Add(nil, tr.lock)
	suite, err := tr.configure()
	if err != nil {
		return err
	}
	if err := tr.readRecords(); err != nil {
		return err
	}
	ctx := tr.beforeTimeout(2)
	tr.log = live.NewLog(time.Now())
	if tr.while(live.Building, func() { err = tr.chooseBuild(ctx) }); err != nil {
		return err
	}
	if logsInputs() {
		tr.inputs = &workerInputs{folder: tr.t.TempDir()}
	}
	single.Command = tr.worker(tr.build.Program)
	defer single.Close()
	suite.Workers = single.Workers(runtime.GOMAXPROCS(0))
	if err := tr.test(ctx, *suite); err != nil {
		return err
	}
	single.Close()
	return tr.inputs.adopt()
}

// test runs the regression cases and then the suite.
func (tr *trial) test(ctx context.Context, suite campaign.Campaign) error {
	tr.t.Helper()
	if failure, err := tr.replaySaved(); err != nil {
		return err
	} else if failure != "" {
		tr.t.Error(failure)
		return nil
	}
	tr.firstSeen.Out, suite.Progress, suite.Clock = outFolder(), tr.follow, clockwork.NewRealClock()
	remember := tr.tryLastFailures(ctx, &suite)
	rows, err := tr.search(ctx, suite)
	if err != nil {
		return err
	}
	result := tr.decide(rows)
	remember(rows, result)
	for _, warning := range defects.Vague(result.Defects) {
		fmt.Fprintln(os.Stderr, "picklock:", warning) // seen without -v too
	}
	tr.logAccount(rows)
	if err := tr.record(rows, result); err != nil {
		return err
	}
	if result.Conclusion != campaign.AsExpected {
		var failures []string
		tr.while("shrinking one seed of each defect", func() { failures = tr.failures(ctx, rows, result) })
		for _, failure := range failures {
			tr.t.Error(failure)
		}
		tr.t.Fail()
		return writeIndex(result)
	}
	tr.t.Log(tr.summary(rows, result))
	if tr.build.Covering != "" {
		suite.Workers = campaign.Workers{Number: suite.Workers.Number, Command: tr.worker(tr.build.Covering)}
		_, err = suite.Run(ctx)
	}
	return err
}

// writeIndex lists the reports that this and earlier tests have saved.
func writeIndex(result decide.Result) error {
	out := outFolder()
	if info, err := os.Stat(out); err != nil || !info.IsDir() || // the failure says why its report is missing
		!slices.ContainsFunc(defects.Showing(result.Defects), defects.HasHistory) {
		return nil
	}
	return index.Write(out)
}

func (tr *trial) decide(rows []*campaign.Row) decide.Result {
	return decide.Rows(tr.t, rows, tr.deciding())
}

// deciding passes a seed that ran in two ways, since neither broke a guarantee, and goroutines that a real process
// would take with it.
func (tr *trial) deciding() decide.Options {
	return decide.Options{
		Locks: []campaign.Description{tr.lock}, Tolerate: []campaign.Kind{campaign.KindUnstable, campaign.KindLeak},
		OwnSeeds: choosesSeeds() || testing.Short(), Records: tr.records, PlainBuild: tr.whyPlain != "",
	}
}

// configure reads the options.
func (tr *trial) configure() (c *campaign.Campaign, err error) {
	if tr.shrinking, err = duration("shrink", shrinkFlag.String(), 0, search.ShrinkTimeCap); err != nil {
		return nil, err
	}
	if tr.budget, err = duration("budget", budgetFlag.String(), 1, 0); err != nil {
		return nil, err
	}
	if tr.failFast, err = truth("failfast", failFastFlag); err != nil {
		return nil, err
	}
	c = &campaign.Campaign{
		Scenarios: tr.lock.Suite(), Implementations: []string{tr.lock.Name}, Locks: tr.locks, Strict: tr.strict,
		NameDefects: true, TakeTurns: true,
	}
	if level := failOnFlag.String(); level != "" {
		if c.FailOn, err = severity.ParseLevel(level); err != nil {
			return nil, fmt.Errorf("-picklock.failon: %w", err)
		}
	}
	if tr.failFast = tr.failFast || flag.Lookup("test.failfast").Value.String() == "true"; tr.failFast {
		c.Until = []runner.Wanted{{}}
	}
	if err = choose(c, tr.lock); testing.Short() {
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

// search runs the suite. A budget limits the seeds that an option asks for, and adds to the default ones.
func (tr *trial) search(ctx context.Context, suite campaign.Campaign) ([]*campaign.Row, error) {
	if tr.budget == 0 {
		return suite.Run(ctx)
	}
	spent, cancel := context.WithTimeout(ctx, tr.budget)
	defer cancel()
	if choosesSeeds() {
		suite.Enough = spent.Done()
		return suite.Run(ctx)
	}
	rows, err := suite.Run(ctx)
	if err != nil || tr.decide(rows).Conclusion != campaign.AsExpected {
		return rows, err
	}
	more, err := budget.Spend(tr.t.Context(), spent, suite, func(more []*campaign.Row) bool {
		return tr.decide(slices.Concat(rows, more)).Conclusion == campaign.AsExpected
	})
	return append(rows, more...), err
}
