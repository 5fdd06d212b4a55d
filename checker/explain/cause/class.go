package cause

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
)

// The first parts of names.
const (
	classOverlap = "overlap"
	classLease   = "lease"
	classStuck   = "stuck"
	classErrors  = "errors"
	classToken   = "token"
	classOrder   = "order"
	classCode    = "code"
	classQuery   = "query"
	classLeader  = "leader"
	classPeriod  = "period"
	classData    = "data"
)

// classOf sorts violations by what a user sees.
func classOf(p checker.Property, kind string) string {
	switch {
	case kind == checker.KindTurns, kind == checker.KindLeaderChanged, kind == checker.KindDutyAfterStop,
		kind == checker.KindNoDuty:
		return classLeader
	case kind == checker.KindErrors, kind == checker.KindHolderRefused, kind == checker.KindIllegalDenial,
		p == checker.Errors, p == checker.TruthfulRefusal:
		return classErrors
	case kind == checker.KindIllegalQuery:
		return classQuery
	case p == checker.OncePerPeriod, p == checker.EveryPeriod:
		return classPeriod
	case p == checker.Invariant:
		return classData
	case p == checker.LockCode:
		return classCode
	case p == checker.Renewal, p == checker.Clobber, kind == checker.KindLostExtended:
		return classLease
	case p == checker.TokenOrder, p == checker.ResourceFenced, p == measure.TokenRefused:
		return classToken
	case p == checker.Order, p == checker.Starvation:
		return classOrder
	case checker.Liveness.Covers(p), p == checker.PhantomEffect, p == measure.Stuck:
		return classStuck
	}
	return classOverlap
}

// Classes lists the first parts of names.
func Classes() []string {
	return []string{
		classOverlap, classLease, classStuck, classErrors, classToken, classOrder, classCode, classQuery, classLeader,
		classPeriod, classData,
	}
}

// The second parts of names that have no row: the facts fit none, or a built-in lock shows a bug pattern.
const (
	unknown = "unknown"
	pattern = "pattern"
)

// Names lists the names that have a row.
func Names() (names []string) {
	for _, k := range table {
		if names = append(names, k.Name); k.Also != "" {
			names = append(names, k.nameIn(k.Also))
		}
	}
	return names
}

// Known reports whether a defect can have a name. The details of unknown causes and of patterns are not checked.
func Known(name string) bool {
	parts := strings.Split(name, "/")
	return slices.Contains(Names(), name) || len(parts) == 3 && slices.Contains(Classes(), parts[0]) &&
		(parts[1] == unknown || parts[1] == pattern) && parts[2] != ""
}

// HasCause reports whether a name says more than what was violated.
func HasCause(name string) bool { return !strings.Contains(name, "/"+unknown+"/") }
