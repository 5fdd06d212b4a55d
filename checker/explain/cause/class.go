package cause

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/measure"
)

// Class is the first part of a name, and the set of the names that begin with it.
type Class string

// The classes.
const (
	OverlapClass Class = "overlap"
	LeaseClass   Class = "lease"
	StuckClass   Class = "stuck"
	ErrorsClass  Class = "errors"
	TokenClass   Class = "token"
	OrderClass   Class = "order"
	CodeClass    Class = "code"
	QueryClass   Class = "query"
	LeaderClass  Class = "leader"
	PeriodClass  Class = "period"
	DataClass    Class = "data"
)

// Includes implements Set.
func (c Class) Includes(name string) bool { return strings.HasPrefix(name, string(c)+"/") }

// Unnamed is the violations of the class whose facts fit no Kind.
func (c Class) Unnamed() Family { return Family(c + "/" + unknown) }

// UnnamedOf narrows Unnamed to one kind of violation.
func (c Class) UnnamedOf(violation string) Set {
	return setFunc(func(name string) bool { return name == string(c.Unnamed())+"/"+violation })
}

// classOf sorts violations by what a user sees.
func classOf(p checker.Property, kind string) Class {
	switch {
	case kind == findings.KindTurns, kind == findings.KindLeaderChanged, kind == findings.KindDutyAfterStop,
		kind == findings.KindNoDuty:
		return LeaderClass
	case kind == findings.KindErrors, kind == findings.KindHolderRefused, kind == findings.KindIllegalDenial,
		p == checker.Errors, p == checker.TruthfulRefusal:
		return ErrorsClass
	case kind == findings.KindIllegalQuery:
		return QueryClass
	case p == checker.OncePerPeriod, p == checker.EveryPeriod:
		return PeriodClass
	case p == checker.Invariant:
		return DataClass
	case p == checker.LockCode:
		return CodeClass
	case p == checker.Renewal, p == checker.Clobber, kind == findings.KindLostExtended:
		return LeaseClass
	case p == checker.TokenOrder, p == checker.ResourceFenced, p == measure.TokenRefused:
		return TokenClass
	case p == checker.Order, p == checker.Starvation:
		return OrderClass
	case checker.Covers(checker.Liveness, p), p == checker.PhantomEffect, p == measure.Stuck:
		return StuckClass
	}
	return OverlapClass
}

// Classes lists the first parts of names.
func Classes() []Class {
	return []Class{
		OverlapClass, LeaseClass, StuckClass, ErrorsClass, TokenClass, OrderClass, CodeClass, QueryClass, LeaderClass,
		PeriodClass, DataClass,
	}
}

// The second parts of the names in Unnamed and Patterns.
const (
	unknown = "unknown"
	pattern = "pattern"
)

// Names lists the names of the defects that have a Kind.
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
	return slices.Contains(Names(), name) || len(parts) == 3 && slices.Contains(Classes(), Class(parts[0])) &&
		(parts[1] == unknown || parts[1] == pattern) && parts[2] != ""
}

// HasCause reports whether a name says more than what was violated.
func HasCause(name string) bool { return !Unnamed.Includes(name) }
