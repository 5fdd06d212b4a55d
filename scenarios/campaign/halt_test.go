package campaign

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios"
)

// countedSeeds has workers take a block each, and answer the latest one first. It returns the seeds of each row.
func countedSeeds(t *testing.T, c *Campaign, workers int, perform func(task) answer) (ran []int) {
	t.Helper()
	r, err := c.begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for more := true; more; {
		var begun []task
		for range workers {
			next, some := r.next()
			if more = some; some {
				begun = append(begun, next)
			}
		}
		for _, next := range slices.Backward(begun) {
			a := perform(next)
			a.Row, a.Place = next.Row, next.Place
			err = r.absorb(a)
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, row := range r.end(false) {
		ran = append(ran, row.Ran)
	}
	return ran
}

func TestHaltDoesNotDependOnTheWorkers(t *testing.T) {
	// Rows 0 and 2 are those of the faulty lock.
	hangs := func(next task) (a answer) {
		a.Ran, a.Halt = 1, next.Row == 0 && next.Place == 38
		return a
	}
	crashes := func(next task) (a answer) {
		if a.Ran = 1; next.Row%2 == 0 {
			a.Tally = crashed(next.Seeds.At(0), &lockcode.Crash{Report: "panic"})
		}
		return a
	}
	for _, test := range []struct {
		name    string
		perform func(task) answer
		turns   bool
		want    []int
	}{
		{"a hang", hangs, false, []int{39, 40, 0, 40}},
		{"a hang, in turns", hangs, true, []int{39, 40, 38, 40}},
		{"only crashes", crashes, false, []int{40, 40, 10, 40}},
		{"only crashes, in turns", crashes, true, []int{25, 40, 25, 40}},
	} {
		for _, workers := range []int{1, 2, 7, 200} {
			c := testCampaign(t, Workers{}, calm, calm)
			c.Seeds, c.TakeTurns = scenarios.SeedsUpTo(40), test.turns
			if got := countedSeeds(t, c, workers, test.perform); !slices.Equal(got, test.want) {
				t.Errorf("%s: with %d workers the rows count %v seeds, want %v", test.name, workers, got, test.want)
			}
		}
	}
}
