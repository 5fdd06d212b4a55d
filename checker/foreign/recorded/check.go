// Package recorded checks and trims histories that were read from files, which may have several locks or none.
package recorded

import (
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/foreign"
	"github.com/picklock-dev/picklock/checker/foreign/register"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/property/answers"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Extra lists the properties that only recorded histories have. All but the first are measured, not checked.
var Extra = []checker.Property{deadlock, herd, handOver, fairness}

const (
	deadlock checker.Property = "deadlock"
	herd     checker.Property = "herd"
	handOver checker.Property = "hand-over"
	fairness checker.Property = "fairness"
)

// Checker says what to check. Its properties may include Extra.
type Checker struct {
	checker.Options
	Model  answers.Model
	Object foreign.Object
	// Register is the model of an object that is no lock.
	Register register.Model
	// UnrecordedFaults says that the history's recorder may have left out its faults.
	UnrecordedFaults bool
}

// Check returns a verdict for each property.
func (c Checker) Check(h *history.History) []checker.Verdict {
	if c.Object != foreign.Lock {
		return c.checkRegister(h)
	}
	tl, options := checker.NewTimeline(h), c.Options
	options.Properties = slices.DeleteFunc(slices.Clone(c.Properties), func(p checker.Property) bool {
		return slices.Contains(Extra, p)
	})
	verdicts := checker.CheckWithModel(c.Model, tl, options)
	if tl.Err != nil {
		return verdicts
	}
	for i, v := range verdicts {
		if v.Property == checker.MutualExclusion && v.Result == checker.Holds {
			verdicts[i].Why += conditionOfPass(tl)
		}
		if v.Property == checker.Errors && v.Result == checker.Violated && c.UnrecordedFaults && c.Properties == nil {
			verdicts[i] = checker.Verdict{
				Property: v.Property, Result: checker.Unknown,
				Why: "a call failed, and the file records no faults; if there were none, pass --property errors",
			}
		}
	}
	asked := func(p checker.Property) bool { return c.Properties == nil || slices.Contains(c.Properties, p) }
	applies := h.Header.Function() == "" || slices.Contains(c.Properties, deadlock) // a job has one lock
	if applies && (asked(deadlock) || asked(checker.Liveness)) {
		if v := checkDeadlock(tl, c.LivenessBound); asked(deadlock) || v.Result != checker.Unknown {
			verdicts = append(verdicts, v)
		}
	}
	if slices.ContainsFunc(Extra[1:], asked) {
		unasked := func(v checker.Verdict) bool { return !asked(v.Property) }
		verdicts = append(verdicts, slices.DeleteFunc(measurements(tl), unasked)...)
	}
	return verdicts
}

func (c Checker) checkRegister(h *history.History) (verdicts []checker.Verdict) {
	if c.Properties == nil {
		c.Properties = []checker.Property{checker.Linearizability}
	}
	for _, p := range c.Properties {
		v := checker.Verdict{Property: p, Result: checker.Unknown, Why: "it applies to locks, not to a " + string(c.Object)}
		if p == checker.Linearizability {
			v = c.Register.Linearizable(h, c.Object, 0)
		}
		verdicts = append(verdicts, v)
	}
	return verdicts
}

func measurements(tl *timeline.Timeline) (verdicts []checker.Verdict) {
	run, err := measure.Of(tl)
	if err != nil {
		return nil
	}
	add := func(p checker.Property, known bool, format string, args ...any) {
		why := "the history has nothing to measure"
		if known {
			why = fmt.Sprintf(format+" (measured only)", args...)
		}
		verdicts = append(verdicts, checker.Verdict{Property: p, Result: checker.Unknown, Skipped: true, Why: why})
	}
	s := run.Summary()
	took := func(q int) string { return quantity.Length(time.Duration(s.HandOverTimes.Quantile(q))) }
	add(herd, s.Requests > 0 && s.Handed > 0, "%.1f requests per grant", float64(s.Requests)/float64(s.Handed))
	add(handOver, len(s.HandOverTimes) > 0, "%s, median %s, longest %s", quantity.Plural(len(s.HandOverTimes), "handoff"),
		took(500), took(1000))
	add(fairness, s.Got > 0, "Jain's index is %.3f by grants and %.3f by time held", float64(s.JainGrants)/1e6,
		float64(s.JainHeld)/1e6)
	return verdicts
}
