// Package severity says how bad a failing run is, by two recorded facts: what happened, and what it took.
package severity

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Effect is what a defect does. Its values are machine-readable output.
type Effect string

// The effects.
const (
	WrongData   Effect = "wrong-data"  // an invariant or the order of fencing tokens is broken
	Duplicate   Effect = "duplicate"   // two hold the lock or lead at once, or the work is done twice
	Blocked     Effect = "blocked"     // nothing in the run ends the wait
	Crash       Effect = "crash"       // the code panics, exits or spins
	Unprotected Effect = "unprotected" // a holder has no lock, although no rival was seen to use that
	Delayed     Effect = "delayed"     // the wait has an end, such as that of a TTL
	WrongResult Effect = "wrong-result"
	Unstable    Effect = "unstable" // a hold or a leadership ends without need
	Unfair      Effect = "unfair"
	Leak        Effect = "leak"
)

// effects has the worst first.
var effects = []Effect{WrongData, Duplicate, Blocked, Crash, Unprotected, Delayed, WrongResult, Unstable, Unfair, Leak}

// Precondition is what had gone wrong before a defect showed. Its values are machine-readable output.
type Precondition string

// The preconditions.
const (
	NoFault       Precondition = "no-fault"
	Preemption    Precondition = "preemption"  // threads were held up briefly, as on any busy machine
	FailedCall    Precondition = "failed-call" // the work failed, or the caller gave up
	OneFault      Precondition = "one-fault"
	SeveralFaults Precondition = "several-faults"
	SevereFault   Precondition = "severe-fault" // it can cost a living holder its lease
)

// preconditions has the most common first.
var preconditions = []Precondition{NoFault, Preemption, FailedCall, OneFault, SeveralFaults, SevereFault}

// Compare is negative if p is the more common one. An unrecorded precondition comes first.
func (p Precondition) Compare(other Precondition) int {
	return slices.Index(preconditions, p) - slices.Index(preconditions, other)
}

// IsFault is false if the run had only its workload, in which calls can fail or be cancelled.
func (p Precondition) IsFault() bool { return p == Preemption || p.Compare(OneFault) >= 0 }

// Level combines an effect and a precondition. It is "" if they were not recorded.
type Level string

// The levels.
const (
	Critical Level = "critical"
	High     Level = "high"
	Medium   Level = "medium"
	Low      Level = "low"
)

var levels = []Level{Critical, High, Medium, Low}

// ParseLevel reads the level from which a gate fails.
func ParseLevel(text string) (Level, error) {
	if level := Level(strings.ToLower(strings.TrimSpace(text))); slices.Contains(levels, level) {
		return level, nil
	}
	return "", fmt.Errorf("no level is named %q: want critical, high, medium or low", text)
}

// Severity describes one failing run. It is zero if a journal has not recorded it.
type Severity struct {
	Effect Effect `json:"effect"`
	// Delay is how long the effect Delayed lasts.
	Delay time.Duration `json:"delay,omitzero"`
	// Lease is that of the run, if a longer Delay is measured by it.
	Lease time.Duration `json:"lease,omitzero"`
	// Needs is "" if the run left no record of its faults.
	Needs Precondition `json:"needs,omitempty"`
	// Fault words the precondition, as in "a pause". Length is that of a severe fault.
	Fault  string        `json:"fault,omitempty"`
	Length time.Duration `json:"length,omitzero"`
	// Among says that the run had further faults beside the severe one.
	Among bool `json:"among,omitempty"`
	// Beside is a worse effect of another violation in the run, which may come from another bug.
	Beside Effect `json:"beside,omitempty"`
}

// A delay of longDelay, or of manyLeases, makes an operator step in, as for a lock that never expires.
const (
	longDelay  = time.Hour
	manyLeases = 20
)

// Level is "" for an effect that this release does not know.
func (s Severity) Level() Level {
	rank := slices.Index(effects, s.Effect)
	harmful := rank <= slices.Index(effects, Unprotected) || s.Delay >= longDelay ||
		s.Lease > 0 && s.Delay >= manyLeases*s.Lease
	switch unprovoked := s.Needs.Compare(Preemption) <= 0; {
	case rank < 0:
		return ""
	case harmful && unprovoked:
		return Critical
	case harmful && s.Needs.Compare(OneFault) <= 0:
		return High
	case harmful, unprovoked && s.Effect != Leak:
		return Medium
	}
	return Low
}

// OfRun is the severity of the whole run, whichever bug caused its worst effect.
func (s Severity) OfRun() Severity {
	if s.Beside != "" {
		s.Effect, s.Delay, s.Beside = s.Beside, 0, ""
	}
	return s
}

// Below reports whether all that the run has shown is known to be milder than a level.
func (s Severity) Below(gate Level) bool {
	return gate != "" && slices.Index(levels, s.OfRun().Level()) > slices.Index(levels, gate)
}

// Compare is negative if s is worse than other. Lengths do not count, and an unknown severity comes last.
func (s Severity) Compare(other Severity) int {
	aloneFirst := []bool{false, true}
	return cmp.Or(place(levels, s.Level())-place(levels, other.Level()),
		place(effects, s.Effect)-place(effects, other.Effect), s.Needs.Compare(other.Needs),
		place(aloneFirst, s.Among)-place(aloneFirst, other.Among))
}

func place[T comparable](all []T, one T) int {
	if i := slices.Index(all, one); i >= 0 {
		return i
	}
	return len(all)
}

// Alike reports whether two runs differ at most in lengths that do not change the level.
func (s Severity) Alike(other Severity) bool {
	return s.Compare(other) == 0 && s.Fault == other.Fault && s.Beside == other.Beside
}

// Join picks, of two runs that are alike, the one with the shorter fault, or else with the longer delay.
func (s Severity) Join(other Severity) Severity {
	if cmp.Or(cmp.Compare(other.Length, s.Length), cmp.Compare(s.Delay, other.Delay)) < 0 {
		return other
	}
	return s
}

// Eased gives a severity the precondition of a smaller run of its defect, if that needs no more. A worse effect is not
// taken over, since a wait can look endless in a run that was cut short. A milder one is, unless the level would fall.
func (s Severity) Eased(smaller Severity) Severity {
	eased := s
	eased.Needs, eased.Fault, eased.Length, eased.Among = smaller.Needs, smaller.Fault, smaller.Length, smaller.Among
	switch {
	case cmp.Or(eased.Compare(s), cmp.Compare(eased.Length, s.Length)) > 0:
		return s
	case smaller.OfRun().Compare(eased) <= 0:
		return eased
	case place(levels, smaller.Level()) <= place(levels, s.Level()) && eased.Compare(s) < 0:
		return smaller
	}
	return s
}

// Restated describes a defect by another run of it, unless its level would fall. As in Eased, a worse effect is not
// taken over.
func (s Severity) Restated(run Severity) (_ Severity, keepsLevel bool) {
	for _, own := range []Severity{run, run.OfRun()} {
		if place(effects, own.Effect) < place(effects, s.Effect) {
			own.Effect, own.Delay, own.Lease = s.Effect, s.Delay, s.Lease
		}
		if place(levels, own.Level()) <= place(levels, s.Level()) {
			return own, true
		}
	}
	return s, false
}
