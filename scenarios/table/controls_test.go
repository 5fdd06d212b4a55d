package table

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/cases"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// excludesNobody makes one attempt, and ignores a refusal.
type excludesNobody struct{ wrappedLock }

type wrappedLock = impl.Lock

func (l excludesNobody) Lock(ctx context.Context) error {
	_, err := l.TryLock(ctx)
	return err
}

// grantsNothing waits for ever.
type grantsNothing struct{ wrappedLock }

func (grantsNothing) Lock(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

// testLocks has the built-in locks, and the two above.
var testLocks = func() (locks *runner.Locks) {
	for name, wrap := range map[string]func(impl.Lock) impl.Lock{
		"redis/excludes-nobody": func(l impl.Lock) impl.Lock { return excludesNobody{l} },
		"redis/grants-nothing":  func(l impl.Lock) impl.Lock { return grantsNothing{l} },
	} {
		entry, err := locks.Lookup("redis/getset-classic")
		if err != nil {
			panic(err)
		}
		correct := entry.New
		entry.Name, entry.New = name, func(env impl.Environment, s impl.Settings) (impl.Lock, error) {
			l, err := correct(env, s)
			return wrap(l), err
		}
		locks = locks.With(entry)
	}
	return locks
}()

func TestBrokenLockHasNoGoodCell(t *testing.T) {
	long.ForChange(t)
	plainly := map[string]Result{"redis/excludes-nobody": Overlap, "redis/grants-nothing": Stuck}
	for lock, want := range plainly {
		columns := []string{"none", "long-work", "timeout", "crash", "client-skew", "expiry-race"}
		if long.IsRelease() {
			columns = columnsOfLock(lock)
		}
		// The controls show that the lock is broken, also if the table has no column for that.
		for _, faults := range [][]string{columns, {"client-skew"}} {
			for _, c := range filled(t, 1, []string{lock}, faults...).Applicable() {
				if c.Survived() || !c.FailsPlainly || c.Fault == cases.PlainContention && c.Results()[0] != want {
					t.Errorf("%s under %s: %v", lock, c.Fault, NamesOf(c.Results()))
				}
			}
		}
	}
}

// Long work breaks this lock, and that says nothing of its other cells.
func TestLongWorkIsNoPlainContention(t *testing.T) {
	long.ForChange(t)
	c := cellOf(t, "redis/getset-classic", "crash")
	isLongWork := func(b badControl) bool { return b.Column == cases.LongWork }
	if !c.Survived() || !slices.ContainsFunc(c.badControls, isLongWork) {
		t.Errorf("%v with %d bad controls", NamesOf(c.Results()), len(c.badControls))
	}
}

// The work of this form nearly fills a lease, but only its timed acquire breaks the fair lock.
func TestControlWithATimeoutIsNoLongWork(t *testing.T) {
	groups := planned(t, 1, []string{"zk/fair"}, "slow-request").Rows[0].Cells[0].Groups
	g := groups[slices.IndexFunc(groups, func(g *cases.Group) bool { return g.Name == "idle-ping" })]
	if g.Control.Column != cases.Timeout {
		t.Errorf("its control counts for %s", g.Control.Column)
	}
}

func TestBadControlCountsForItsColumn(t *testing.T) {
	table := planned(t, 1, []string{"redis/setnx-px"}, "none", "long-work", "crash")
	none, longWork, crash := table.Rows[0].Cells[0], table.Rows[0].Cells[1], table.Rows[0].Cells[2]
	for _, c := range table.Applicable() {
		c.add(c.record(0, cases.Case{Name: "good"}), cases.Case{Name: "good"}, 1, &trial.Result{Counts: true})
	}
	control := crash.Groups[0].Control
	crash.noteControl(control, 3, &trial.Result{Counts: true, Anomalies: []anomaly.Kind{anomaly.Stuck}})
	(&schedule{table: table}).creditControls(table.Rows[0])
	for c, want := range map[*Cell]Result{none: Stuck, longWork: NoWorse, crash: NoWorse} {
		if !slices.Equal(c.Results(), []Result{want}) {
			t.Errorf("%s: %v, want %s", c.Fault, NamesOf(c.Results()), want.Name)
		}
	}
	if w := none.Witnesses[Stuck][0]; w.FullName() != "crash/"+control.Name || w.Seed != 3 {
		t.Errorf("the counterexample is %s with the seed %d", w.FullName(), w.Seed)
	}
}

func TestFaultCountsForWhatItAddsToABadControl(t *testing.T) {
	kinds := func(all ...anomaly.Kind) *trial.Result { return &trial.Result{Counts: true, Anomalies: all} }
	for _, test := range []struct {
		control, run *trial.Result
		want         Result
	}{
		{kinds(anomaly.Stuck), kinds(anomaly.Overlap, anomaly.Stuck), Overlap},
		{kinds(anomaly.Overlap), kinds(anomaly.Overlap, anomaly.StaleWrite), NoWorse},
		{kinds(anomaly.Overlap), kinds(), NoWorse},
		{kinds(anomaly.Overlap), &trial.Result{}, NotTested},
	} {
		c := newCell(Lock{}, "crash")
		c.FailsPlainly = true
		c.addBeyond(c.record(0, cases.Case{}), cases.Case{}, 1, test.run, test.control)
		if !slices.Equal(c.Results(), []Result{test.want}) {
			t.Errorf("beyond %v: %v, want %s", test.control.Anomalies, NamesOf(c.Results()), test.want.Name)
		}
	}
}

func TestPrintedControlIsTheSameRun(t *testing.T) {
	long.ForChange(t)
	c := planned(t, 1, []string{"redis/setnx-px"}, "pause").Rows[0].Cells[0]
	columns := map[string]bool{}
	for _, g := range c.Groups {
		if g.Name == "mixed" || strings.HasPrefix(g.Name, "after/") {
			columns[g.Control.Column] = true
			requireSameAsPrinted(t, c, g.Control.Case, 1)
		}
	}
	for number := range uint64(4) {
		_, control, err := c.search.Case(c.search.Draw(number, nil))
		if err != nil {
			t.Fatal(err)
		}
		requireSameAsPrinted(t, c, control.Case, 1)
	}
	if !columns[cases.PlainContention] || !columns[cases.LongWork] || !columns[cases.ExpiryRace] {
		t.Errorf("the controls count for %v", columns)
	}
}

// The mutant also races for a free lock, so its controls are bad.
func TestExpiryRaceIsFoundWithEachSeed(t *testing.T) {
	long.ForChange(t)
	seeds := uint64(3)
	if long.IsRelease() {
		seeds = 50
	}
	for _, lock := range []string{"redis/getset", "redis/getset-repaired!loser-writes"} {
		for seed := uint64(1); seed <= seeds; seed++ {
			table := planned(t, 1, []string{lock}, cases.ExpiryRace)
			table.Seeds = scenarios.Seeds{{First: seed, Last: seed}}
			fill(t, table)
			if c := table.Rows[0].Cells[0]; c.NotLinearizable == 0 {
				t.Errorf("%s with the seed %d: %v", lock, seed, NamesOf(c.Results()))
			}
		}
	}
}
