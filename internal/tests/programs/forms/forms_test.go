package forms

import (
	"flag"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

var lease = flag.Duration("lease", 0, "the lease in TestForms (default 10s); shorter is cheaper")

func TestForms(t *testing.T) {
	long.ForRelease(t)
	for _, form := range Forms {
		t.Run(form.Name, func(t *testing.T) {
			lock := form.Without("")
			if lock.Lease == 0 {
				lock.Lease = *lease
			}
			picklock.Test(t, lock)
		})
	}
}

func TestKinds(t *testing.T) {
	long.ForRelease(t)
	for _, kind := range Kinds {
		t.Run(kind.Name, func(t *testing.T) { picklock.Test(t, kind.Without("")) })
	}
}

// TestReports expects each known bug to be one that its form can have.
func TestReports(t *testing.T) {
	for _, bug := range KnownBugs {
		if !slices.ContainsFunc(Forms, func(f Form) bool {
			return f.Name == bug.Form && slices.Contains(f.Safeguards, bug.Safeguard)
		}) {
			t.Errorf("%s cannot be made without this: %s", bug.Form, bug.Safeguard)
		}
	}
}
