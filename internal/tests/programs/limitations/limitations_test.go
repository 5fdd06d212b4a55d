package limitations

import (
	"flag"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock"
)

var suite = flag.Bool("suite", false, "run the default suite on each lock; the corpus has their pinned cases")

// withoutDeadline has the designs that never tell a holder to stop, and how many default seeds show that. A broken lock
// accepts it too, so that it counts as found only for its own bug.
var withoutDeadline = map[string]int{
	"thrifty": 77, "other-database": 67, "tombstone": 67, "growing": 83, "pointer-node": 9, "any-key": 66,
	"unreleased": 67, "dead-connection": 68, "long-backoff": 67, "no-script": 68, "blind-cleanup": 67,
}

func TestCorrect(t *testing.T) { run(t, slices.Concat(Correct, Broken, Relatives), false) }

// TestBroken fails for each bug that the suite finds.
func TestBroken(t *testing.T) { run(t, slices.Concat(Broken, Relatives), true) }

func run(t *testing.T, designs []Design, broken bool) {
	t.Helper()
	if !*suite {
		t.Skip("needs -suite")
	}
	for _, d := range designs {
		lock := d.Lock(broken)
		if seeds, isListed := withoutDeadline[d.Name]; isListed {
			lock.Known = []picklock.Defect{{
				Name: "overlap/outlived/no-deadline", Seeds: seeds, Signatures: "unattributed",
				Reason: "the rule for excuses is about holders that are not told of a loss",
			}}
		}
		t.Run(d.Name, func(t *testing.T) { picklock.Test(t, lock) })
	}
}
