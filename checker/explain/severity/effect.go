package severity

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// kindsOf lists the kinds of violations with each effect. The facts of a run can turn Blocked into Delayed.
var kindsOf = map[Effect][]string{
	WrongData: {
		findings.KindBrokenInvariant, findings.KindTokenFell, findings.KindTokenReused, findings.KindTokenChanged,
		findings.KindTokenUnknown, findings.KindTokenAccepted,
	},
	Duplicate: {
		findings.KindOverlap, findings.KindTwoLeaders, findings.KindGrantOverlap, findings.KindIllegalAcquire,
		findings.KindRepeated, findings.KindTurns,
	},
	Blocked: {
		findings.KindStuck, findings.KindBlocked, findings.KindKeyOrder, findings.KindOrphan, findings.KindRemains,
		findings.KindPending, findings.KindErrors, findings.KindSessionRemains, findings.KindPhantomEffect,
		findings.KindLeftBehind, findings.KindNoWork, findings.KindNoDuty, findings.KindSkippedPeriod, lockcode.Deadlock,
	},
	Crash: {lockcode.Panic, lockcode.Exit, lockcode.Assertion, lockcode.Spin},
	WrongResult: {
		findings.KindIllegalRefusal, findings.KindIllegalQuery, findings.KindIllegalRelease, findings.KindIllegalDenial,
		findings.KindReleaseWithoutHold, findings.KindHolderRefused, findings.KindLossUntold, findings.KindNeedlessError,
		findings.KindFalseRefusal, findings.KindNotExtended, findings.KindWrongCount,
	},
	Unstable: {findings.KindLeaderChanged, findings.KindNotRenewed},
	Unfair:   {findings.KindStarvation, findings.KindOvertaken},
}

// effectOf takes every kind that is not listed for a lock that failed to protect, so that a gate never waives a new
// kind as harmless.
func effectOf(v checker.Violation) Effect {
	for _, effect := range effects {
		if slices.Contains(kindsOf[effect], v.Kind) {
			return effect
		}
	}
	return Unprotected
}

// Of finds the effect of a violation from the facts of its cause. all are the violations of its run. The caller, which
// knows the faults, adds the precondition.
func Of(h *history.History, v checker.Violation, facts []cause.Clause, all []cause.Violated) Severity {
	s := Severity{Effect: effectOf(v)}
	has := func(fact cause.Fact) bool {
		return slices.ContainsFunc(facts, func(c cause.Clause) bool { return c.Fact == fact })
	}
	switch {
	case v.Kind == findings.KindUnrecovered && (has(cause.Stayed) || has(cause.Unbalanced)):
		s.Effect = Blocked
	case s.Effect == Unstable && (has(cause.NotOwner) || has(cause.Changed) || has(cause.Deleted)):
		s.Effect = Unprotected
	}
	waits := s.Effect == Blocked
	if delay, ends := delayOf(h, v, facts); waits && ends {
		s.Effect, s.Delay, s.Lease = Delayed, delay, measureOf(h, v)
	}
	for _, other := range all {
		effect := effectOf(other.Violation)
		if _, ends := delayOf(h, other.Violation, nil); effect == Blocked && (waits || ends) {
			continue // one key in the way violates several properties
		}
		if other.Violation.Kind != v.Kind && place(effects, effect) < place(effects, s.OfRun().Effect) {
			s.Beside = effect
		}
	}
	return s
}

// measureOf is the longest lease that the program uses on purpose. A skipped period lasts as long as it is declared to.
func measureOf(h *history.History, v checker.Violation) time.Duration {
	switch {
	case v.Kind == findings.KindSkippedPeriod:
		return 0
	case h.Header.Checks != nil:
		return max(h.Header.Lease, h.Header.Checks.LongestLease)
	}
	return h.Header.Lease
}

// delayOf says whether a wait has an end. A run can be over before a TTL is, so the key in the way is asked first.
func delayOf(h *history.History, v checker.Violation, facts []cause.Clause) (delay time.Duration, ends bool) {
	if i := slices.IndexFunc(facts, func(c cause.Clause) bool { return c.Fact == cause.Stayed }); i >= 0 {
		return stayOf(facts[i], v)
	}
	if i := slices.IndexFunc(facts, func(c cause.Clause) bool { return c.Fact == cause.WentOn }); i >= 0 {
		return facts[i].To - facts[i].Event.Time, true
	}
	if v.Kind == findings.KindSkippedPeriod {
		return h.Header.Job.Every, true
	}
	if v.Kind == findings.KindKeyOrder || v.Kind == lockcode.Deadlock {
		return 0, false
	}
	for i := range h.Events {
		e := &h.Events[i]
		acquired := e.Type == history.OK && (e.F == history.Acquire || e.F == history.TryAcquire)
		switch {
		case e.F == history.WorkloadEnd:
			return 0, false
		case e.Time >= v.To && (acquired || e.F == history.Duty) && endsWait(e, v):
			return e.Time - v.From, true
		}
	}
	return 0, false
}

// endsWait is false if the violation is about one client, and another has made progress.
func endsWait(e *history.Event, v checker.Violation) bool {
	ofOne := v.Kind == findings.KindPending || v.Kind == findings.KindErrors || v.Kind == findings.KindBlocked
	return !ofOne || slices.Contains(v.Processes, e.Process)
}

// stayOf is how long a key stayed, or is going to. One that was still being renewed when the run ended has no end, and
// nor has a node that only went with its session.
func stayOf(stayed cause.Clause, v checker.Violation) (stay time.Duration, ends bool) {
	last := stayed.Value
	if !last.Exists() {
		return 0, false
	}
	for last.Next.Exists() {
		last = last.Next
	}
	switch removed := stayed.To > 0; {
	case removed && (stayed.Member != "" || endsByItself(last)):
		return stayed.To - stayed.Request.Time, true
	case last.Value.Deadline == 0 || last.TTLSet.By.Time > max(v.From, stayed.Request.Time):
		return 0, false
	}
	return last.TTLSet.Value.TTL, true
}

// endsByItself is false for a key or node that a fault has removed.
func endsByItself(last *ledger.Version) bool {
	return !last.IsNode() && last.Next.By.Kind == evidence.Expired
}
