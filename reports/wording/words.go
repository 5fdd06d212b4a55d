package wording

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// violationWords complete "runs with ..." for the violations of each property.
var violationWords = map[checker.Property]string{
	checker.MutualExclusion: "overlaps", checker.OneLeader: "two leaders", checker.GrantExclusivity: "double grants",
	checker.Linearizability: "non-linearizable calls", checker.ReleaseByOwner: "wrong releases",
	checker.Errors: "errors without a fault", checker.Renewal: "renewal failures", checker.Reentrancy: "wrong hold counts",
	checker.TokenOrder: "tokens out of order", checker.NotEarly: "early takeovers",
	checker.UseInLease: "writes after the lease", checker.Resource: "stale writes if tokens are ignored",
	checker.ResourceFenced: "accepted stale writes", checker.TruthfulRefusal: "needless refusals",
	checker.PhantomEffect: "leftovers of refusals", checker.Clobber: "overwrites", checker.Orphan: "leaked keys",
	checker.LostWakeUp: "lost wake-ups", checker.Starvation: "starvation", checker.Order: "grants out of order",
	checker.Recovery: "no recovery", checker.SessionExpiry: "leftovers of sessions",
	checker.Liveness: "liveness violations", checker.LockCode: "panics or failed assertions",
	checker.Invariant: "a broken invariant", checker.OncePerPeriod: "repeats in one period",
	checker.EveryPeriod: "skipped periods", measure.StaleWrite: "stale writes", measure.Stuck: "a stuck lock",
	measure.TokenRefused: "refused tokens",
}

// resultNotes define the results of the table that are no properties of a gate.
var resultNotes = map[checker.Property]string{
	measure.StaleWrite:   "A write is stale if the store accepts it after a write of a later holder. ",
	measure.Stuck:        "A lock is stuck if a client waits in vain after the faults, although nobody holds it. ",
	measure.TokenRefused: "A token is refused if the store rejects a write of the rightful holder. ",
}

// Find completes "runs with ..." for one thing that a sweep counts: a bug pattern, a property, or any violation.
// ofTable says that linearizability is that of the grants, as in the table, and not the gate's of all calls.
func Find(find string, ofTable bool) string {
	if ofTable && find == string(checker.Linearizability) {
		return "non-linearizable grants"
	}
	if m, known := mechanism.Named(find); known {
		return "bug " + m.Ref
	} else if words, known := violationWords[checker.Property(find)]; known {
		return words
	} else if find != "" {
		return "violations of " + find
	}
	return "a violation"
}

// CountedRuns completes "runs ..." for all that a sweep counts, with the names that --find takes.
func CountedRuns(finds string, ofTable bool) string {
	var all []string
	for find := range strings.SplitSeq(finds, ",") {
		words := Find(find, ofTable)
		if m, known := mechanism.Named(find); known {
			words += " (" + m.Name + ")"
		} else if !strings.HasSuffix(words, find) {
			words += " (" + find + ")"
		}
		all = append(all, words)
	}
	return "with " + quantity.Choice(all)
}

// FindNote defines what a sweep counts, for a caption.
func FindNote(finds []string, ofTable bool) (note string) {
	for _, find := range finds {
		if m, known := mechanism.Named(find); known {
			note += fmt.Sprintf("In bug %s, %s. ", m.Ref, m.About)
		} else if ofTable && find == string(checker.Linearizability) {
			note += "Grants are linearizable if one lock, whose holds can expire, can have given them all. "
		} else if p := checker.Property(find); p != checker.Liveness && checker.About(p) != "" {
			note += fmt.Sprintf("The property %s requires that %s. ", find, checker.About(p))
		} else {
			note += resultNotes[p]
		}
	}
	return note
}

// Time is Duration for any time.
func Time(seconds float64) string {
	switch {
	case seconds < 0:
		return "-" + Duration(-seconds)
	case seconds == 0:
		return "0 s"
	}
	return Duration(seconds)
}

// Value turns "2ms" into "2 ms", and "4ms..20ms" into "4 to 20 ms". What is no time stays as it is.
func Value(text string) string {
	var ends []string
	for end := range strings.SplitSeq(text, "..") {
		d, err := time.ParseDuration(end)
		if err != nil || end == "0" {
			return text
		}
		ends = append(ends, Time(d.Seconds()))
	}
	return Span(ends[0], ends[len(ends)-1])
}

// Span joins two amounts, and names a common unit once.
func Span(low, high string) string {
	if low == high {
		return low
	}
	if number, unit, _ := strings.Cut(low, " "); strings.HasSuffix(high, " "+unit) {
		low = number
	}
	return low + " to " + high
}

// Counts is "3 runs", or "2 to 3 runs".
func Counts(least, most int, noun string) string {
	if least == most {
		return quantity.Plural(most, noun)
	}
	return fmt.Sprintf("%d to %s", least, quantity.Plural(most, noun))
}

// VariedValue is a varied value as an axis shows it.
func VariedValue(text string) string {
	if d, err := time.ParseDuration(text); err == nil && d == 0 {
		return "0"
	}
	return Value(text)
}

// Quantity names a varied quantity.
func Quantity(quantity string) string {
	usual, known := map[string]string{
		"latency": "one-way latency", "work": "work per critical section", "think": "think time",
		"readers": "share of readers",
	}[quantity]
	if !known {
		return variedFaultWords(quantity)
	}
	return usual
}

// Loss names the quantity "loss" for runs that drop packets. Any other name stays as it is.
func Loss(quantity string) string {
	if quantity == "loss" {
		return "packet loss"
	}
	return quantity
}

// Sentences joins those that are not empty.
func Sentences(all ...string) string {
	return strings.Join(slices.DeleteFunc(all, func(s string) bool { return s == "" }), " ")
}

// VariedOdds matches the probability of a fault, if that is what is varied.
var VariedOdds = regexp.MustCompile(`^(?i:maybe) (\S*\?\S*) `)

// FullValue adds to a value what the varied quantity says of it: the unit, or the rest of a probability.
func FullValue(varied, value string) string {
	if odds := VariedOdds.FindStringSubmatch(varied); odds != nil {
		return strings.Replace(odds[1], "?", value, 1)
	}
	return quantity.WithImpliedUnit(value, varied)
}
