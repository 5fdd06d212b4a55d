package table

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

// columnWithoutDraws has only forms with their own programs, in which each seed draws the times.
const columnWithoutDraws = "reentry"

// TestDeepSearch justifies the few draws of the default table.
func TestDeepSearch(t *testing.T) {
	long.ForRelease(t)
	const draws = 500
	for _, lock := range defaultLocks() {
		t.Run(lock.String(), func(t *testing.T) {
			good := slices.DeleteFunc(columnsOfLock(lock.String()), func(column string) bool {
				return column == columnWithoutDraws || !cellOf(t, lock.String(), column).Survived()
			})
			if len(good) == 0 {
				t.Skip("it has no good cell")
			}
			for _, deep := range searched(t, draws/DrawsPerSeed, DrawsPerSeed, []string{lock.String()}, good...).Applicable() {
				c := cellOf(t, lock.String(), deep.Fault)
				if !slices.Equal(deep.Results(), c.Results()) || deep.DrawnRuns() < draws/2 {
					t.Errorf("%s is %v, but %v after %d drawn cases", c.Fault, NamesOf(c.Results()),
						NamesOf(deep.Results()), deep.DrawnRuns())
				}
			}
		})
	}
}

func TestFurtherSeedsOfTheColumnWithoutDraws(t *testing.T) {
	long.ForRelease(t)
	const seeds, leastRuns = 200, 500
	searchedCells := 0
	for _, lock := range defaultLocks() {
		name := lock.String()
		if !slices.Contains(columnsOfLock(name), columnWithoutDraws) {
			continue
		}
		c := cellOf(t, name, columnWithoutDraws)
		if !c.Survived() {
			continue
		}
		searchedCells++
		deep := filled(t, seeds, []string{name}, columnWithoutDraws).Rows[0].Cells[0]
		if !slices.Equal(deep.Results(), c.Results()) || deep.Runs < leastRuns {
			t.Errorf("%s is %v, but %v after %d runs", name, NamesOf(c.Results()), NamesOf(deep.Results()), deep.Runs)
		}
	}
	if searchedCells == 0 {
		t.Error("the column has no good cell")
	}
}

// drawnColumn has one form, without enumerated cases, and a mixed case that tests nothing.
func drawnColumn(t *testing.T, fault string) string {
	t.Helper()
	return columnFile(t, "name: drawn\nclients: 1\nprogram: {c1: [lock, unlock]}\n"+
		"compare: [{name: a, draw: any-work, enumerate: false, faults: "+fault+"}]\n")
}

// The mutant counts its lease from the reply. That shows only if the reply is late, but within the client's timeout.
func TestSearchFindsALateGrant(t *testing.T) {
	locks := []string{"redis/setnx-px", "redis/setnx-px!no-validity-check"}
	table := searched(t, DefaultSeeds, DrawsPerSeed, locks, drawnColumn(t, "delay reply to REQUEST by LENGTH"))
	sound, broken := table.Rows[0].Cells[0], table.Rows[1].Cells[0]
	if !sound.Survived() || sound.DrawnRuns() < 80 {
		t.Errorf("the sound lock: %+v", sound.Tally)
	}
	if broken.Bad[Overlap] == 0 || broken.search.seeds == DefaultSeeds {
		t.Errorf("the search did not end at an overlap of the mutant: %+v", broken.Tally)
	}
}

// The table publishes that an overlap is brief, so a brief one must not end the search.
func TestSearchGoesOnAfterABriefOverlap(t *testing.T) {
	long.ForChange(t)
	c := cellOf(t, "zk/locker", "session-expiry")
	if c.Bad[Overlap] == 0 || c.LongestOverlap >= time.Second || c.search.seeds != DefaultSeeds {
		t.Errorf("after %d seeds: %+v", c.search.seeds, c.Tally)
	}
}

func TestDrawThatIsBadWithoutItsFaultIsLeftOut(t *testing.T) {
	long.ForChange(t)
	file := drawnColumn(t, "clock store step +1ms WHEN")
	c := searched(t, DefaultSeeds, DrawsPerSeed, []string{"redis/redlock!half-is-enough"}, file).Rows[0].Cells[0]
	if c.Results()[0] != NoWorse || c.LeftOut == 0 {
		t.Errorf("%+v", c.Tally)
	}
}

func TestSeedsAddRuns(t *testing.T) {
	long.ForChange(t)
	const lock, fault = "redis/setnx-px", "crash"
	few, many := cellOf(t, lock, fault), filled(t, 2*DefaultSeeds, []string{lock}, fault).Rows[0].Cells[0]
	if added := many.DrawnRuns() - few.DrawnRuns(); added < DefaultSeeds/2 || many.Runs != few.Runs+added {
		t.Errorf("%d and %d runs, with %d more drawn ones", few.Runs, many.Runs, added)
	}
}

func TestPrintedDrawIsTheSameRun(t *testing.T) {
	long.ForChange(t)
	ensembles, pasts := 0, 0
	for _, test := range [][2]string{{"zk/locker", "partition"}, {"redis/redlock", "lost-request"}, {"zk/herd", "none"}} {
		c := cellOf(t, test[0], test[1])
		for number := range uint64(6) {
			drawn, _, err := c.search.Case(c.search.Draw(number, c.search.requests))
			if err != nil {
				t.Fatal(err)
			}
			ensembles += strings.Count(drawn.Name, "ensemble")
			pasts += strings.Count(drawn.Name, "past")
			requireSameAsPrinted(t, c, drawn, 1)
		}
	}
	if ensembles == 0 || pasts == 0 {
		t.Errorf("%d cases had an ensemble, and %d a past", ensembles, pasts)
	}
}

// A crashed holder blocks the lock for the rest of its lease. Long work cuts a hold short with or without the crash.
func TestCostsAreThoseOfTheFault(t *testing.T) {
	c := cellOf(t, "redis/setnx-px", "crash")
	if c.LongestIdle < 9*time.Second || c.LongestIdle > c.Lease || c.CutShort > 0 || !c.withinLease {
		t.Errorf("%+v, only work within a lease: %v", c.Tally, c.withinLease)
	}
	if cellOf(t, "redis/locker", "long-work").withinLease {
		t.Error("a lock that renews can be held for longer than its lease")
	}
}
