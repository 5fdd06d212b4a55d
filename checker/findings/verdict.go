package findings

import (
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Property names one question that is put to a history.
type Property string

// MutualExclusion is the one property that every history has to exercise. Package checker names the others.
const MutualExclusion Property = "mutual-exclusion"

// Result is the answer to one property. Unknown is never a pass.
type Result string

// The three results.
const (
	Holds    Result = "holds"
	Violated Result = "violated"
	Unknown  Result = "unknown"
)

// Verdict is what Check found about one property.
type Verdict struct {
	Property Property `json:"property"`
	Result   Result   `json:"result"`
	// Skipped says that the lock does not guarantee this property, so that nothing was judged. Its result is unknown.
	Skipped bool `json:"skipped,omitempty"`
	// GaveUp says that there was something to judge and no answer was found: the search met its limit, two checkers
	// disagree, or the history is not well-formed. The result is unknown; it tells nothing of the lock.
	GaveUp bool `json:"gave_up,omitempty"`
	// Disagreement says that it gave up because Porcupine and picklock's own check disagree: a bug in picklock.
	Disagreement bool `json:"disagreement,omitempty"`
	// Exempted counts the overlaps that one of the Limitations covers.
	Exempted int `json:"exempted,omitempty"`
	// ByExcuse says that the result is Holds only because a limitation excuses what happened. See Label.
	ByExcuse bool `json:"by_excuse,omitempty"`
	// ExcusedOverlaps has the first of them for each limitation.
	ExcusedOverlaps []ExcusedOverlap `json:"-"`
	// Answers counts the refusals, queries and extensions that were checked for linearizability. Excused counts those
	// that were not, because a fault or a call of unknown effect can explain any result.
	Answers int `json:"answers,omitempty"`
	Excused int `json:"excused,omitempty"`
	// Why gives the reason in one line, in the words of lock users.
	Why string `json:"why"`
	// Limit says what no lock of this kind can prevent and what therefore is no violation; "" = nothing of the sort
	// happened.
	Limit string `json:"limit,omitempty"`
	// By names the checkers of mutual exclusion and linearizability. The first decided: ByPorcupine within its limits.
	// The others, "sweep", "search" or "witness", cross-checked it.
	By []string `json:"by,omitempty"`
	// Violations holds the first of them by time, at most Options.MaxViolations for each lock.
	Violations []Violation `json:"violations,omitempty"`
	// Found counts all violations, those beyond the cap included.
	Found int `json:"found,omitempty"`
	// Longest is the longest time that one violation lasted, Sum the time during which at least one lasted.
	Longest time.Duration `json:"longest,omitempty"`
	Sum     time.Duration `json:"sum,omitempty"`
}

// Violation is one breach of a property.
type Violation struct {
	// Kind tells breaches of one property apart, see the Kind constants.
	Kind string `json:"kind"`
	Key  string `json:"key,omitempty"`
	// Events are the indices of the events that show the breach, in rising order.
	Events []int64 `json:"events,omitempty"`
	// From and To bound the breach in simulated time; they are equal for a breach at one instant.
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
	// Processes and Nodes are those involved, the offender first. The two slices run in parallel.
	Processes []int    `json:"processes,omitempty"`
	Nodes     []string `json:"nodes,omitempty"`
	// Text is the breach as one sentence.
	Text string `json:"text"`
	// Cause is what led to it, as far as the history tells.
	Cause Cause `json:"cause,omitempty"`
	// Overdue is set for an overlap whose holder has outlasted its excuse.
	Overdue *timeline.Overdue `json:"overdue,omitempty"`
}

// Is reports whether two violations of one run are the same.
func (v Violation) Is(other Violation) bool {
	return v.Kind == other.Kind && slices.Equal(v.Events, other.Events)
}

// Cause says what led to a violation.
type Cause string

// The causes that a history can tell. A violation of which nothing is known has none.
const (
	CauseSkew      Cause = "skew"         // clocks disagree on when a lease ends
	CausePause     Cause = "pause"        // its holder stood still for longer than the lease
	CauseEarly     Cause = "early-expiry" // the server ended the hold before its time
	CauseAlgorithm Cause = "algorithm"    // no fault explains it: the lock itself does it
)

// Counts reports whether the verdict says something of the run. What the lock does not guarantee does not, nor does
// what the history did not put to the test, as long as that is not mutual exclusion.
func (v *Verdict) Counts() bool {
	return !v.Skipped && (v.Result != Unknown || v.GaveUp || v.Property == MutualExclusion)
}

// Label is the result as people are told it: "excused" in place of Holds if that needs an excuse, and "skipped" if the
// lock does not guarantee the property.
func (v *Verdict) Label() string {
	switch {
	case v.Skipped:
		return "skipped"
	case v.Result == Holds && (v.ByExcuse || v.Exempted > 0): // older files have only Exempted
		return "excused"
	}
	return string(v.Result)
}

// String renders the verdict as one line.
func (v Verdict) String() string {
	text := fmt.Sprintf("%s: %s: %s", v.Property, v.Label(), v.Why)
	if v.Limit != "" {
		text += "; limitation: " + v.Limit
	}
	return text
}

// Undecided is the verdict on a history that does not exercise the property, or lacks what it takes to check it.
func Undecided(why string, args ...any) Verdict {
	return Verdict{Result: Unknown, Why: Sentence(why, args...)}
}

// Pass is the verdict that a property holds.
func Pass(why string, args ...any) Verdict {
	return Verdict{Result: Holds, Why: Sentence(why, args...)}
}

// Skip is the verdict on a property that the lock does not guarantee.
func Skip(why string) Verdict { return Verdict{Result: Unknown, Skipped: true, Why: why} }

// GiveUp is the verdict of a check that had something to decide and found no answer.
func GiveUp(why string, args ...any) Verdict {
	return Verdict{Result: Unknown, GaveUp: true, Why: Sentence(why, args...)}
}

// Sentence is fmt.Sprintf with times as reports have them.
func Sentence(format string, args ...any) string {
	if len(args) == 0 {
		return format
	}
	for i, arg := range args {
		if at, ok := arg.(time.Duration); ok {
			args[i] = quantity.Seconds(at)
		}
	}
	return fmt.Sprintf(format, args...)
}

// ExcusedOverlap is an overlap that a Limitation covers, described as if it were a violation.
type ExcusedOverlap struct {
	Limitation Limitation
	Overlap    Violation
}

// Limitation is an instance of the rule by which an overlap is excused: a fault has cost a holder its lease, and the
// lock has not promised to survive that. Such an overlap is counted and is no violation.
type Limitation struct {
	Name        string
	Holders     string // whose holds it applies to
	From, Until string // when it starts and ends
	Text        string // as printed
}

// The values of Verdict.By.
const (
	ByPorcupine = "porcupine"
	BySweep     = "sweep"   // over the claims in order of time
	BySearch    = "search"  // for an order that fits, see package linearizability
	ByKeys      = "keys"    // the recorded state of the keys
	ByWitness   = "witness" // a replay of the order in which the server executed the calls
)
