package judge

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/outcome"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
)

// Check gives a recording its verdicts. It runs nothing.
func (c *Case) Check(rec *Recording) *outcome.Outcome {
	o := c.checkProperties(rec)
	if c.TableResults && o.Err == nil {
		rec.addTableResults()
	}
	return o
}

// checkProperties asks the gate's checker.
func (c *Case) checkProperties(rec *Recording) *outcome.Outcome {
	o := rec.Outcome
	if rec.Unsupported != "" {
		return rec.EndUnsupported(rec.Unsupported)
	}
	if !c.Opaque {
		rec.keepOnlyNewFailure()
	}
	rec.addProbes()
	o.Timeline = checker.NewTimeline(rec.History)
	if err := o.Timeline.Err; err != nil && o.Err == nil {
		o.Err = fmt.Errorf("its history cannot be checked: %w", err)
	}
	if o.Err != nil {
		return rec.EndAborted()
	}
	o.Judging = checker.RecordedOptions(rec.History)
	if c.Properties != nil {
		o.Judging.Properties = c.Properties
	} else if c.TableResults {
		o.Judging.Properties = furtherProperties(o.Judging.Properties)
	}
	o.Verdicts = c.withinWindow(checker.CheckTimeline(o.Timeline, o.Judging))
	if i := slices.IndexFunc(o.Verdicts, func(v checker.Verdict) bool { return v.Disagreement }); i >= 0 {
		o.Err = errors.New(o.Verdicts[i].Why)
	}
	if rec.mayRestOnIgnoredSignal() {
		return rec.EndUnsupported("the signal of the work was set while it ran: declare `stops` as true if the " +
			"real work ends then, and otherwise as false")
	}
	if o.CutShort != "" { // warnings and liveness need the whole run
		o.Verdicts = onlyFinalViolations(o.Verdicts)
		return o
	}
	if c.OnlyExclusion {
		o.DropLeaks()
		return rec.EndAborted()
	}
	c.warn(rec)
	rec.warnOfAvoidableOverlaps()
	if o.Violates(checker.Recovery) { // the calls of a job may be waiting, and not hung
		rec.Warnings = slices.DeleteFunc(rec.Warnings, func(w warning.Finding) bool { return w.Name == scenarios.HungCall })
	}
	if c.FindsPatterns {
		o.Mechanisms = mechanism.Find(o.Timeline, o.Verdicts)
	}
	return rec.EndAborted()
}

// mayRestOnIgnoredSignal reports whether some work was unprotected after it had been told to stop.
func (rec *Recording) mayRestOnIgnoredSignal() bool {
	return rec.IgnoredSignal != nil && slices.ContainsFunc(rec.Outcome.Verdicts, func(verdict checker.Verdict) bool {
		return slices.ContainsFunc(verdict.Violations, func(v checker.Violation) bool {
			return (v.Kind == findings.KindOverlap || v.Kind == findings.KindReleasedEarly) && v.To > *rec.IgnoredSignal
		})
	})
}

func (c *Case) warn(rec *Recording) {
	seen := &warning.Recording{
		History: rec.History, Scenario: c.Scenario, Requests: rec.Requests,
		Observed: c.Observed, Growth: rec.Growth, Inspected: c.Inspected, LateSignal: rec.LateSignal,
		Candidates: c.Candidates, Leftovers: rec.Leftovers, BlockedLoop: rec.BlockedLoop,
		Sealed:   rec.Recovery.Sealed,
		Hindered: rec.Hindered, Overdue: rec.Overdue, RepeatedInVain: rec.RepeatedInVain,
		Overslept: c.Overslept,
	}
	rec.Warnings = warning.Find(seen)
	if checker.Overall(rec.Outcome.Verdicts) == checker.Violated {
		return // an incident would mostly report the same bug again
	}
	rec.reportLockErrors(c.Guest)
	for name, incident := range warning.Incidents(seen) {
		rec.Raise(name, incident, incident.Text)
	}
}

// warnOfAvoidableOverlaps reports the excused overlaps that a better lock would not have had.
func (rec *Recording) warnOfAvoidableOverlaps() {
	for _, v := range rec.Outcome.Verdicts {
		for _, x := range v.ExcusedOverlaps {
			name := scenarios.Warning(exclusion.WarningOf(x.Limitation))
			if _, raised := rec.Outcome.Incidents[name]; name != "" && !raised {
				words := subject.Of(&rec.History.Header).Words.Limitations
				rec.Raise(name, x.Overlap, x.Overlap.Text+": "+cmp.Or(words[x.Limitation.Name], x.Limitation.Text))
			}
		}
	}
}

// Raise adds a warning whose incident a counterexample can show.
func (rec *Recording) Raise(name scenarios.Warning, incident checker.Violation, text string) {
	o := rec.Outcome
	if o.Incidents == nil {
		o.Incidents = map[scenarios.Warning]checker.Violation{}
	}
	o.Incidents[name], rec.Warnings = incident, append(rec.Warnings, warning.Finding{Name: name, Text: text})
}

// EndUnsupported makes the result unknown, whatever the lock did with the error of a simulated server.
func (rec *Recording) EndUnsupported(lacking string) *outcome.Outcome {
	return rec.endWith(history.Event{F: history.Unsupported, Error: lacking})
}

// endWith checks the history again with a last event that explains why the run ended.
func (rec *Recording) endWith(e history.Event) *outcome.Outcome {
	h, o := rec.History, rec.Outcome
	e.Index, e.Process, e.Type, e.Key = 1, history.ProcessFault, history.Info, h.Header.Lock
	if n := len(h.Events); n > 0 {
		e.Index, e.Time = h.Events[n-1].Index+1, max(e.Time, h.Events[n-1].Time)
	}
	h.Events = append(h.Events, e)
	o.Err, o.Mechanisms = nil, nil
	o.DropLeaks()
	o.Timeline = checker.NewTimeline(h)
	o.Verdicts = checker.CheckTimeline(o.Timeline, o.Judging)
	return o
}
