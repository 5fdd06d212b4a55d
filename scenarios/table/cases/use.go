package cases

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/document"
	"github.com/picklock-dev/picklock/scenarios"
)

// use is a way to call a lock that only some locks declare. The words are those of the key "needs" of a scenario.
type use string

const (
	reentry use = "reentry"
	// sharedHandle also has the threads of a machine use one handle.
	sharedHandle use = "shared-handle"
)

// isDeclared is true for "", which any lock allows.
func (u use) isDeclared(g impl.Guarantees) bool {
	return u == "" || u == reentry && g.Reentrant || u == sharedHandle && g.SharedHandle
}

func (w *formFile) readNeeds(f *form) error {
	f.needs = use(strings.ToLower(w.Needs.Value))
	if f.needs != "" && f.needs != reentry && f.needs != sharedHandle {
		return document.At(w.Needs, fmt.Errorf("needs %q: want %s or %s", w.Needs.Value, reentry, sharedHandle))
	}
	return nil
}

// AppliesTo is false if each form of the column needs a use that a lock does not declare. A single case has no forms,
// and states its need in its scenario.
func (c *Column) AppliesTo(s *scenarios.Scenario, g impl.Guarantees) bool {
	if need := use(s.Needs); s.AsDeployed && (need == reentry || need == sharedHandle) && !need.isDeclared(g) {
		return false
	}
	return len(c.forms) == 0 || len(c.For(g).forms) > 0
}

// For leaves out the forms that need a use which a lock does not declare.
func (c *Column) For(g impl.Guarantees) *Column {
	declared := *c
	declared.forms = slices.DeleteFunc(slices.Clone(c.forms), func(f form) bool { return !f.needs.isDeclared(g) })
	return &declared
}
