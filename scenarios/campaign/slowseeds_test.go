package campaign

import (
	"slices"
	"testing"

	"github.com/jonboulle/clockwork"
)

func TestSlowSeedIsNamedOnceWhileItRuns(t *testing.T) {
	clock, worker := clockwork.NewFakeClock(), &workerProcess{}
	running, stderr := &runningSeeds{ticks: ticks{clock: clock}}, lastWords{announced: &worker.announced}
	rows := []*rowRun{{Row: &Row{}}, {Row: &Row{}}}
	var got []SlowSeed
	done := running.follow(worker, 1)
	for _, seed := range []string{"71", "72", "73", "73", "73", "73", "74", "74"} { // each rerun is announced
		stderr.add(seedMark + seed + elsewhereMark)
		got = append(got, running.newlySlow(rows)...)
		clock.Advance(slowSeedTime / 2)
	}
	done()
	got = append(got, running.newlySlow(rows)...)
	if want := []SlowSeed{{rows[1].Row, 73, slowSeedTime}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
