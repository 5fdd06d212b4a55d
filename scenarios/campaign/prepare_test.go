package campaign

import (
	"context"
	"os/exec"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/gap"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// stepsCampaign has four enumerated cases of a built-in lock, and no survey yet.
func stepsCampaign(t *testing.T, w Workers) *Campaign {
	t.Helper()
	entry, err := runner.Lookup("redis/setnx-px")
	if err != nil {
		t.Fatal(err)
	}
	locks := (*runner.Locks)(nil).With(entry)
	entry.Library = true
	return &Campaign{
		Scenarios: scenarios.Suite(entry, 1, time.Second)[:1], Implementations: []string{entry.Name}, Locks: locks,
		Seeds: scenarios.SeedsUpTo(4), Workers: w,
	}
}

// countedBinary counts the processes that it starts.
func countedBinary(t *testing.T, mode string) (*TestBinary, *atomic.Int64) {
	var started atomic.Int64
	b := &TestBinary{Command: func(ctx context.Context) *exec.Cmd {
		started.Add(1)
		return testWorkers(1, mode).Command(ctx)
	}}
	t.Cleanup(b.Close)
	return b, &started
}

func TestWorkersOfTheSurveyRunTheSeeds(t *testing.T) {
	long.ForChange(t)
	want := runCampaign(t, stepsCampaign(t, Workers{}))[0]
	if want.Scenario.Seeds < 20 {
		t.Fatalf("only %d cases: %s", want.Scenario.Seeds, want.Scenario.Survey)
	}
	for _, number := range []int{1, 3} {
		b, started := countedBinary(t, "serve")
		got := runCampaign(t, stepsCampaign(t, b.Workers(number)))[0]
		if got.Scenario.Survey != want.Scenario.Survey || got.Hash != want.Hash {
			t.Errorf("%d workers have the survey\n%s\nwant\n%s", number, got.Scenario.Survey, want.Scenario.Survey)
		}
		if int(started.Load()) > number {
			t.Errorf("%d workers took %d processes", number, started.Load())
		}
		if len(b.pool.idle) == number {
			t.Error("a process that has run seeds, and confirms no failure, is kept for their reruns")
		}
	}
}

// openingCampaign has the enumerated cases and two written scenarios.
func openingCampaign(t *testing.T, w Workers) *Campaign {
	t.Helper()
	c := stepsCampaign(t, w)
	entry, _ := c.Locks.Lookup(c.Implementations[0])
	entry.Library = true
	c.Scenarios, c.TakeTurns = scenarios.Suite(entry, 1, time.Second)[:3], true
	return c
}

func TestWrittenScenariosRunBeforeTheSurvey(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	c := openingCampaign(t, Workers{})
	c.Progress = func(now Progress) {
		if now.Done == 2 {
			interrupt()
		}
		if now.Failing > 0 {
			t.Errorf("an interrupted row counts as failing: %+v", now)
		}
	}
	rows, err := c.Run(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if steps := rows[0]; steps.Scenario.Survey != "" || !steps.Interrupted || rows[1].Ran != 1 || rows[2].Ran != 1 {
		t.Errorf("the rows have %d, %d and %d seeds, and the survey is %q", steps.Ran, rows[1].Ran, rows[2].Ran,
			steps.Scenario.Survey)
	}
}

func TestOpeningChangesNoResultAndCostsNoProcess(t *testing.T) {
	long.ForChange(t)
	inOrder := openingCampaign(t, Workers{})
	inOrder.TakeTurns = false
	b, started := countedBinary(t, "serve")
	got, want := Hash(runCampaign(t, openingCampaign(t, b.Workers(1)))), Hash(runCampaign(t, inOrder))
	if got != want || started.Load() != 1 || len(b.pool.idle) > 0 {
		t.Errorf("the hash is %x, want %x; %d processes started, and %d are left", got, want, started.Load(),
			len(b.pool.idle))
	}
}

// The workers never answer, so only the clock can report progress and only the cut can end the campaign.
func TestPreparationIsShownAndCutShort(t *testing.T) {
	long.ForChange(t)
	for _, byBudget := range []bool{true, false} {
		b, started := countedBinary(t, "never answer")
		c, enough := stepsCampaign(t, b.Workers(2)), make(chan struct{})
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		cut := interrupt
		if byBudget {
			cut = sync.OnceFunc(func() { close(enough) })
		}
		c.Enough, c.Clock = enough, clockwork.NewRealClock()
		c.Progress = func(now Progress) {
			if now.Preparing != nil && started.Load() == 2 {
				cut()
			}
		}
		rows, err := c.Run(ctx)
		if err != nil {
			t.Fatal(err)
		}
		row := rows[0]
		if row.EndedEarly != byBudget || row.Interrupted == byBudget || row.Judgement.Conclusion == AsExpected ||
			!slices.ContainsFunc(row.Gaps(), func(g gap.Gap) bool { return g.Kind == gap.CasesNotRun }) {
			t.Errorf("by the budget %v: got %+v", byBudget, row)
		}
		c.Workers, c.Enough, c.Progress = Workers{}, nil, nil
		if again := runCampaign(t, c)[0]; again.Scenario.Seeds <= row.Scenario.Seeds {
			t.Errorf("the unfinished survey was kept: %s", again.Scenario.Survey)
		}
	}
}

func TestShardThatEndedWhileItPrepared(t *testing.T) {
	long.ForChange(t)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dirs, spent := []string{t.TempDir(), t.TempDir()}, make(chan struct{})
	close(spent)
	read := func(i int) *Journal {
		j, err := ReadJournal(dirs[i])
		must(err)
		return j
	}
	merged := func() *Row {
		c := stepsCampaign(t, Workers{})
		j, err := Merge(read(0), read(1))
		must(err)
		c.Journal = j
		rows, err := c.Judge(false)
		must(err)
		return rows[0]
	}
	for i, enough := range []chan struct{}{spent, nil} {
		c := stepsCampaign(t, Workers{})
		c.Shard, c.Enough = Shard{i + 1, 2}, enough
		j, err := BeginJournal(dirs[i], c, Build{})
		must(err)
		c.Journal = j
		runCampaign(t, c)
		must(j.Close())
	}
	if row := merged(); row.Ran != 2 || !row.Interrupted || row.Scenario.Survey == "" {
		t.Errorf("the merge has %+v", row)
	}
	c := stepsCampaign(t, Workers{})
	c.Shard, c.Journal = Shard{1, 2}, read(0)
	must(c.Journal.Resume())
	runCampaign(t, c)
	must(c.Journal.Close())
	if whole := runCampaign(t, stepsCampaign(t, Workers{}))[0]; merged().Hash != whole.Hash || read(0).surveys() == nil {
		t.Errorf("after resuming, the merge has %+v", merged())
	}
}
