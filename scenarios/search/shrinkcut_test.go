package search

import (
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// The fault comes after many rounds, and shorter steps would fit ever more of them into the run.
func TestShrinkCutsRepeatingPrograms(t *testing.T) {
	long.ForChange(t)
	long.SkipUnderRace(t)
	file := t.TempDir() + "/late.yaml"
	writeTestFile(t, file, `name: late
lock: {name: job, lease: 200ms}
clients: 3
program:
  others: [wait 2ms..20ms, lock for 2s, write, work 5ms..20ms, write, unlock, repeat]
faults: pause holder for 500ms at 2s
until: 2500ms
`)
	shrink := firstShrink(t, file, "redis/getset-classic", runner.Wanted{Property: checker.MutualExclusion}, "")
	var sizes []Size
	shrink.Progress = func(now ShrinkProgress) { sizes = append(sizes, now.Size) }
	shrunk := mustShrink(t, shrink)
	for _, size := range sizes {
		if size.Operations > shrunk.Before.Operations {
			t.Fatalf("it has grown from %v to %v", shrunk.Before, size)
		}
	}
	if shrunk.After.Operations > 10 || !shrunk.Complete {
		t.Errorf("%v is left of %v", shrunk.After, shrunk.Before)
	}
	asFile(t, "late", shrunk)
}
