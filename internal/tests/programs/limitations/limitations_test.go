package limitations

import (
	"flag"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock"
)

var suite = flag.Bool("suite", false, "run the default suite on each lock; the corpus has their pinned cases")

func TestCorrect(t *testing.T) { run(t, slices.Concat(Correct, Broken, Relatives), false) }

// TestBroken fails for each bug that the suite finds.
func TestBroken(t *testing.T) { run(t, slices.Concat(Broken, Relatives), true) }

func run(t *testing.T, designs []Design, broken bool) {
	t.Helper()
	if !*suite {
		t.Skip("needs -suite")
	}
	for _, d := range designs {
		t.Run(d.Name, func(t *testing.T) { picklock.Test(t, d.Lock(broken)) })
	}
}
