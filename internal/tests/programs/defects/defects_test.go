package defects

import (
	"flag"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

var switched = flag.String("bugs", "", "the bugs to switch on in TestLocks, with commas")

// TestLocks passes unless -bugs names some.
func TestLocks(t *testing.T) {
	long.ForRelease(t)
	on := strings.FieldsFunc(*switched, func(r rune) bool { return r == ',' })
	for _, bug := range on {
		if !slices.ContainsFunc(Subjects, func(s Subject) bool { return slices.Contains(s.Bugs, bug) }) {
			t.Fatalf("-bugs: no lock has the bug %q", bug)
		}
	}
	for _, s := range Subjects {
		t.Run(s.Name, func(t *testing.T) { picklock.Test(t, s.With(on...)) })
	}
}
