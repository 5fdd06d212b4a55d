package cause

import (
	"slices"
	"strings"
)

// Set is a set of names. A [Kind] is one, with its one or two names. Tables refer to defects only through sets, so the
// compiler checks each reference.
type Set interface {
	Includes(name string) bool
}

type setFunc func(name string) bool

func (f setFunc) Includes(name string) bool { return f(name) }

// AnyOf is the union of some sets.
func AnyOf(sets ...Set) Set {
	return setFunc(func(name string) bool {
		return slices.ContainsFunc(sets, func(s Set) bool { return s.Includes(name) })
	})
}

// Family is the names with the same first two parts.
type Family string

// The families to which a table refers.
const (
	CodePanic          Family = "code/panic"
	DataStale          Family = "data/stale"
	ErrorsHandle       Family = "errors/handle"
	LeaderChanged      Family = "leader/changed"
	LeaderNone         Family = "leader/none"
	LeaderStopped      Family = "leader/stopped"
	LeaderTwo          Family = "leader/two"
	LeaseUnchecked     Family = "lease/unchecked"
	OverlapDeleted     Family = "overlap/deleted"
	OverlapExpired     Family = "overlap/expired"
	OverlapIdentity    Family = "overlap/identity"
	OverlapOutlived    Family = "overlap/outlived"
	OverlapOverwritten Family = "overlap/overwritten"
	OverlapUnchecked   Family = "overlap/unchecked"
	OverlapUnlocked    Family = "overlap/unlocked"
	OverlapUnrenewed   Family = "overlap/unrenewed"
	PeriodRepeated     Family = "period/repeated"
	PeriodSkipped      Family = "period/skipped"
	StuckAsleep        Family = "stuck/asleep"
	StuckLeaked        Family = "stuck/leaked"
	StuckLeft          Family = "stuck/left"
	TokenCounted       Family = "token/counted"
)

// Includes implements Set.
func (f Family) Includes(name string) bool { return strings.HasPrefix(name, string(f)+"/") }

// The names that no Kind has: the facts fit none, or a built-in lock shows a bug pattern.
var (
	Unnamed  Set = setFunc(func(name string) bool { return strings.Contains(name, "/"+unknown+"/") })
	Patterns Set = setFunc(func(name string) bool { return strings.Contains(name, "/"+pattern+"/") })
)
