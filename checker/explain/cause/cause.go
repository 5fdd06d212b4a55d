// Package cause explains a violation by facts from the ledger, names the defect that they show, and chooses its fix.
//
// [Data.Explain] works in three steps. A finder for the kind of violation lists what the ledger has recorded about it,
// as typed [Clause] values. Then the first [Kind] in names.go whose facts are all there gives the name. No Kind is a
// default: facts that fit none are reported without a name. Last, further facts can tell which [Flaw] is behind the
// name. Reports only word the clauses, and package verify checks each against the evidence.
//
// The files defects_*.go have one Kind for each defect, with its headline and its fixes. A fix is printed only if the
// run shows its premises, which the files fix_*.go define and observe.
package cause

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

const none = ledger.None

// Data is the ledger of a run, with the holds that the checker has found.
type Data struct {
	*ledger.Ledger

	header  *history.Header
	subject explainer
	holds   []checker.Claim
}

// Join ties the evidence about a lock to its history.
func Join(tl *timeline.Timeline, lock string, log *evidence.Log) *Data {
	own := explainerOf(&tl.Header)
	l := ledger.Join(tl.History, tl.Calls(), lock, tl.IsMutex() || own.exclusive, log)
	return &Data{
		Ledger: l, header: &l.History.Header, subject: own,
		holds: ledger.Filter(checker.Claims(tl), func(c checker.Claim) bool { return c.Lock == lock }),
	}
}

// Cause explains one violation.
type Cause struct {
	Clauses []Clause
	// Kind is the defect whose facts the clauses have; nil if there is none.
	Kind *Kind
	// Flaw is the bug; nil if the facts show none. FlawClauses tell it from the others that can have the name of Kind.
	// They have no part in the name.
	Flaw        *Flaw
	FlawClauses []Clause
	// Source is the line of the lock to look at first.
	Source    evidence.Frame
	Signature string
	// Exact is Signature with the entry point and the key of a job or a loop.
	Exact string
	// Grants are those that overlap.
	Grants []*ledger.Grant

	headline string
	// shown are the writes of the holders, which a counterexample needs although no clause may cite them.
	shown []*ledger.Entry
	// shape and clockSuspected are for the rerun without clock faults.
	shape          string
	clockSuspected bool
	decisive       []*ledger.Entry // see diagnosis
}

// Headline says what the flaw is, in the words of the run's subject; "" if there is none.
func (c Cause) Headline() string { return c.headline }

func (d *Data) headline(v checker.Violation, c Cause) string {
	switch {
	case c.Flaw == nil:
		return ""
	case c.hasFlawOfKind():
		return c.Kind.headline(d.Facts(Violated{Violation: v}, c))
	}
	return c.Flaw.Headline
}

func (c Cause) hasFlawOfKind() bool { return c.Kind != nil && c.Flaw == &c.Kind.flaw }

// Entries lists the requests and server events that the cause cites.
func (c Cause) Entries() []*ledger.Entry {
	entries := slices.Clone(c.shown)
	for _, x := range slices.Concat(c.Clauses, c.FlawClauses) {
		if entries = append(entries, x.Request, x.Other); x.Value != nil {
			entries = append(entries, x.Value.By)
		}
	}
	return ledger.Filter(entries, func(e *ledger.Entry) bool { return e != nil && !e.IsHandshake() })
}

// Events lists the calls and faults that the cause cites.
func (c Cause) Events() (events []*history.Event) {
	for _, x := range slices.Concat(c.Clauses, c.FlawClauses) {
		if x.Event != nil {
			events = append(events, x.Event)
		}
	}
	return events
}

// analysis looks at one violation.
type analysis struct {
	*Data

	v      checker.Violation
	at     time.Duration // see StateTime
	grants []*ledger.Grant
	// clock is set by a finder if a clock fault is large enough to explain what it has found.
	clock *Clause
	// lostLocks are the versions by which calls lost their locks before they accessed data.
	lostLocks []*ledger.Version
	// raced are the keys whose outdated values a call had when it wrote. The clauses cite only one of them.
	raced []string
	// focus is the one of several locks that the finders of a job look at, see keys.Place; "" = all.
	focus string
}

// finder lists the facts of one way in which a violation comes about; nil if the ledger does not show that way.
type finder func() []Clause

// Explain finds the cause of a violation.
func (d *Data) Explain(v checker.Violation) Cause {
	a := &analysis{Data: d, v: v, at: StateTime(v)}
	c := Cause{Clauses: a.find()}
	isFallback := c.Clauses == nil && d.header.Opaque
	if isFallback {
		c.Clauses = d.subject.fallback(a)
	}
	if c.shape, c.clockSuspected = shapeOf(c.Clauses), a.clock != nil; c.clockSuspected && d.needsClocks(c.shape) {
		c.Clauses = append(c.Clauses, *a.clock)
	}
	var blamed *Clause
	if c.Kind, blamed = d.name(c.Clauses); blamed != nil {
		if c.Source = d.blamedLine(blamed); !blamed.isAmbiguous() {
			c.Signature = d.signature(blamed)
		}
	}
	c.Source = cmp.Or(blockingLine(c.Clauses), c.Source)
	c.Grants = a.grants
	d.diagnose(v, &c)
	if isFallback && c.Kind == nil && c.Flaw != nil {
		c.Clauses = nil // the last replies say nothing beside a flaw
	}
	c.Exact = a.exactSignature(c, blamed)
	c.Clauses = append(c.Clauses, a.vainAttempt(c.Clauses)...)
	c.Clauses = append(c.Clauses, a.premises(c.Clauses)...)
	c.Clauses = append(c.Clauses, a.preemptions()...)
	c.FlawClauses = append(c.FlawClauses, a.uncitedFailure(c.Clauses)...)
	if race := ThreadRace(d.History, c.Clauses); race != nil && Abort(d.History) == nil {
		c.Source = race.Source
	}
	c.headline = d.headline(v, c)
	for _, g := range a.grants {
		for _, w := range g.Writes {
			c.shown = append(c.shown, w.By, w.Writer)
		}
	}
	for _, end := range a.lostLocks {
		if c.shown = append(c.shown, end.Previous.Writer, end.By); end.Next.Exists() {
			c.shown = append(c.shown, end.Next.By)
		}
	}
	return c
}

func (a *analysis) find() []Clause {
	if abort := AbortBy(a.History, a.v); abort != nil {
		return a.aborted(abort)
	}
	if len(a.v.Processes) == 0 {
		return nil
	}
	if a.v.Overdue != nil {
		return a.overdue()
	}
	if a.v.Kind == findings.KindEndlessRenewal {
		return a.endlessRenewal()
	}
	return a.subject.find(a)
}

func (a *analysis) ofLock() []Clause {
	switch a.v.Kind {
	case findings.KindOverlap, findings.KindTwoLeaders:
		clauses := a.overlap() // it finds the grants
		return append(a.endedContext(), clauses...)
	case findings.KindUnrecovered:
		return a.first(a.overlapInRecovery, a.stuck)
	case findings.KindLostExtended, findings.KindLossUnsignalled:
		return a.first(a.revived, a.falselyExtended)
	case findings.KindForeignRenewal:
		return a.foreignRenewal()
	case findings.KindUngranted:
		return a.ungranted()
	case findings.KindNotRenewed:
		return a.notRenewed()
	case findings.KindNotExtended:
		return a.notExtended()
	case findings.KindKeyOrder:
		return a.deadlock()
	case findings.KindBlocked:
		return a.first(a.leftInQueue, a.leakedNode, a.asleep)
	case findings.KindOrphan:
		return a.first(a.revivedKey, a.stuck)
	case findings.KindStuck, findings.KindPending, findings.KindPhantomEffect:
		return a.stuck()
	case findings.KindClobbered:
		return a.first(a.clobbered, a.stuck)
	case findings.KindEarlyGrant, findings.KindGrantOverlap, findings.KindIllegalAcquire:
		return a.earlyGrant()
	case findings.KindLateWrite:
		return a.lateWrite()
	case findings.KindWrongCount:
		return a.wrongCount()
	case findings.KindErrors, findings.KindFalseRefusal:
		return a.errors()
	case findings.KindIllegalRefusal:
		return a.first(a.refusedForLeftover, a.errors)
	case findings.KindIllegalQuery:
		return a.wrongAnswer()
	case findings.KindHolderRefused:
		return a.first(a.lostDuringHold, a.refusedHolder, a.errors)
	case findings.KindIllegalDenial:
		return a.first(a.interference, a.refusedHolder)
	case findings.KindFreedInside:
		return a.interference()
	case findings.KindNeedlessError:
		return a.needless()
	case findings.KindTokenFell, findings.KindTokenReused:
		return a.fencing()
	}
	return nil
}

// first is the result of the first finder whose facts have a name, or else of the first that has any.
func (a *analysis) first(finders ...finder) (unnamed []Clause) {
	var clock *Clause
	for _, find := range finders {
		a.clock = nil
		clauses := find()
		if kind, _ := a.name(clauses); kind != nil || a.clock != nil && a.needsClocks(shapeOf(clauses)) {
			return clauses
		} else if unnamed == nil {
			unnamed, clock = clauses, a.clock
		}
	}
	a.clock = clock
	return unnamed
}

// StateTime is when the servers' data shows a violation: at the start of an overlap, in the middle of a lasting
// condition, and otherwise at its end.
func StateTime(v checker.Violation) time.Duration {
	switch v.Kind {
	case findings.KindOverlap, findings.KindTwoLeaders, findings.KindReleasedEarly:
		return v.From
	case findings.KindStuck, findings.KindStarvation, findings.KindPending, findings.KindBlocked, findings.KindKeyOrder,
		findings.KindOrphan, findings.KindSessionRemains, findings.KindErrors, findings.KindUnrecovered,
		findings.KindPhantomEffect, findings.KindClobbered, findings.KindLeftBehind, findings.KindNoWork, findings.KindNoDuty:
		return v.From + (v.To-v.From)/2
	}
	return v.To
}

// cited is the last of the violation's events that satisfies a test; nil if there is none.
func (a *analysis) cited(test func(*history.Event) bool) *history.Event {
	for _, index := range slices.Backward(a.v.Events) {
		if e := a.Event(index); e != nil && test(e) {
			return e
		}
	}
	return nil
}
