// Package final knows the properties whose violations no later event can undo. A run that was cut short shows no
// others.
package final

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
)

var properties = []checker.Property{
	checker.MutualExclusion, checker.OneLeader, checker.GrantExclusivity, checker.ReleaseByOwner, checker.OncePerPeriod,
}

// Has reports whether a property is one of them.
func Has(p checker.Property) bool { return slices.Contains(properties, p) }
