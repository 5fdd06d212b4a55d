package corpus

import (
	"flag"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

var (
	snapshotFlag  = flag.String("snapshot", "", "write the hash, verdicts and name of each run below this directory")
	snapshotSeeds = flag.Int("snapshot-seeds", 0, "also run so many seeds of each default scenario for -snapshot")
	// snapshotLocks has the locks whose suite has been run, since several rows can share one.
	snapshotLocks sync.Map
)

// snapshot writes what a refactoring must not change. Two such directories are compared with diff.
func (r row) snapshot(t *testing.T, l *testedLock, res *result) {
	t.Helper()
	if *snapshotFlag == "" {
		return
	}
	writeFile(t, filepath.Join(*snapshotFlag, r.fileName()), res.summary()+res.story())
	if _, done := snapshotLocks.LoadOrStore(r.lockName(r.bug), true); done || *snapshotSeeds == 0 {
		return
	}
	var text strings.Builder
	description := l.description()
	for _, s := range description.Suite() {
		for seed := uint64(1); seed <= uint64(min(s.Seeds, *snapshotSeeds)); seed++ {
			res, err := play(l, runner.Setup{Scenario: s, Seed: seed, Oversleep: runner.OversleepOf(s, seed)}, sim.Full)
			if err != nil {
				t.Fatalf("seed %d of %s: %v", seed, s.Name, err)
			}
			fmt.Fprintf(&text, "%s %d: %s", s.Name, seed, res.summary())
		}
	}
	writeFile(t, filepath.Join(*snapshotFlag, r.lockName(r.bug)+".suite"), text.String())
}

func (res *result) summary() string {
	text := fmt.Sprintf("%016x %q %q", res.Hash, res.defect, res.blames)
	for _, v := range res.Verdicts {
		text += fmt.Sprintf(" %s=%v/%d/%d", v.Property, v.Result, v.Found, v.Exempted)
	}
	return text + "\n"
}
