// Package cause finds the defect behind a violation in what the servers were asked and how their data changed.
//
// [Join] ties the evidence of a run to its history, and [Data.Explain] returns a typed [Cause]. A history without
// evidence is explained by the same rules from its writes, see [Writes]. Reports word a cause, package mechanism maps
// it to bug patterns, and [Data.Defect] gives it the name by which a test accepts it.
package cause

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/evidence"
)

const none = checker.None

// onTime is how long a request takes that nothing holds up.
const onTime = 10 * time.Millisecond

// Cause explains one violation. The zero value says that the run shows no cause. Which fields are set depends on Kind.
type Cause struct {
	Kind *Kind
	// Source is the line of the lock to look at first.
	Source evidence.Frame
	// Signature is that of [Defect].
	Signature string
	// Patterns are the codes of the bug patterns that it shows, the best first.
	Patterns []string

	// Request is the request that is blamed, and Other one that it is compared with.
	Request, Other *Entry
	// Value is the key or node in question, Member its part if it is a collection, and End what removed or replaced it.
	Value, End *Version
	Member     string
	// Holders are the processes that were wronged.
	Holders []int
	// Call is the return of the call in question, or its invocation if it has not returned.
	Call  *history.Event
	Fault *history.Event
	// From and To bound a silence, or a time in which a holder relied on nothing.
	From, To time.Duration
	// Servers are those that a minority consists of. Count counts further servers, failed calls or attempts.
	Servers []string
	Count   int

	// Shown are further entries that a counterexample must show.
	Shown []*Entry
}

// Entries lists all entries that the cause refers to.
func (c Cause) Entries() []*Entry {
	entries := append(slices.Clone(c.Shown), c.Request, c.Other)
	for _, v := range []*Version{c.Value, c.End} {
		if v != nil {
			entries = append(entries, v.Writer, v.By)
		}
	}
	return slices.DeleteFunc(entries, func(e *Entry) bool { return e == nil })
}

// analysis looks at one violation.
type analysis struct {
	*Data

	v  checker.Violation
	at time.Duration // see StateTime
}

// Explain finds the cause of a violation.
func (d *Data) Explain(v checker.Violation) Cause {
	c := d.explain(v)
	if e := c.Request; e != nil && e.IsRequest() {
		method := "background"
		if e.Op != none && !d.Late(e) {
			method = Method(d.Invocation(e.Op), d.Log)
		}
		c.Signature = method + ": " + Verb(e.Args)
		if before := d.before(e); before != nil {
			c.Signature += " after " + Verb(before.Args)
		}
	}
	return c
}

func (d *Data) explain(v checker.Violation) Cause {
	a := &analysis{d, v, StateTime(v)}
	if abort := Abort(d.tl); abort != nil {
		return a.aborted(abort)
	}
	if len(v.Processes) == 0 {
		return Cause{}
	}
	switch v.Kind {
	case checker.KindOverlap, checker.KindTwoLeaders:
		return a.overlap()
	case checker.KindLostExtended:
		return a.falselyExtended()
	case checker.KindNotRenewed:
		return a.notRenewed()
	case checker.KindNotExtended:
		return a.notExtended()
	case checker.KindKeyOrder:
		return a.deadlock()
	case checker.KindBlocked:
		return first(a.leftInQueue, a.leakedNode, a.asleep)
	case checker.KindStuck, checker.KindPending, checker.KindOrphan, checker.KindPhantomEffect, checker.KindClobbered,
		checker.KindUnrecovered:
		return a.stuck()
	case checker.KindErrors, checker.KindFalseRefusal:
		return a.errors()
	case checker.KindIllegalRefusal:
		return first(a.refusedFor, a.errors)
	case checker.KindIllegalQuery:
		return a.wrongAnswer()
	case checker.KindHolderRefused:
		return first(a.robbed, a.errors)
	case checker.KindFreedInside, checker.KindIllegalDenial:
		return a.robbed()
	case checker.KindNeedlessError:
		return a.needless()
	case checker.KindTokenFell, checker.KindTokenReused:
		return a.token()
	}
	return Cause{}
}

// first is the result of the first rule that finds a cause.
func first(rules ...func() Cause) Cause {
	for _, rule := range rules {
		if c := rule(); c.Kind != nil {
			return c
		}
	}
	return Cause{}
}

// blame makes a cause that points at the line of a request, which may be nil.
func (d *Data) blame(kind *Kind, e *Entry, patterns ...string) Cause {
	return Cause{Kind: kind, Request: e, Source: d.Source(e), Patterns: patterns}
}

// StateTime is when the servers' data shows a violation: at the start of an overlap, in the middle of a lasting
// condition, and otherwise at its end.
func StateTime(v checker.Violation) time.Duration {
	switch v.Kind {
	case checker.KindOverlap, checker.KindTwoLeaders:
		return v.From
	case checker.KindStuck, checker.KindStarvation, checker.KindPending, checker.KindBlocked, checker.KindKeyOrder,
		checker.KindOrphan, checker.KindSessionRemains, checker.KindErrors, checker.KindUnrecovered,
		checker.KindPhantomEffect, checker.KindClobbered:
		return v.From + (v.To-v.From)/2
	}
	return v.To
}

// named is the last of the violation's events that satisfies a test; nil if there is none.
func (a *analysis) named(test func(*history.Event) bool) *history.Event {
	for _, index := range slices.Backward(a.v.Events) {
		if i, known := a.tl.Position(index); known && test(&a.tl.Events[i]) {
			return &a.tl.Events[i]
		}
	}
	return nil
}
