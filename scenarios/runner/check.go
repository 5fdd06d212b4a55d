package runner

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
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
)

// check gives a recording its verdicts. It runs nothing.
func (c *testCase) check(rec *recording) *Outcome {
	o := c.checkProperties(rec)
	if c.rules.tableResults && o.Err == nil {
		rec.addTableResults()
	}
	return o
}

// checkProperties asks the gate's checker.
func (c *testCase) checkProperties(rec *recording) *Outcome {
	o := rec.outcome
	if rec.unsupported != "" {
		return rec.endUnsupported(rec.unsupported)
	}
	if !c.policy.opaque {
		rec.keepOnlyNewFailure()
	}
	rec.addProbes()
	room.Store(int64(len(rec.history.Events)) * 5 / 4)
	o.Timeline = checker.NewTimeline(rec.history)
	if err := o.Timeline.Err; err != nil && o.Err == nil {
		o.Err = fmt.Errorf("its history cannot be checked: %w", err)
	}
	if o.Err != nil {
		return rec.endAborted()
	}
	o.Judging = checker.RecordedOptions(rec.history)
	if explored := c.exploredProperties(); explored != nil {
		o.Judging.Properties = explored
	} else if c.rules.tableResults {
		o.Judging.Properties = furtherProperties(o.Judging.Properties)
	}
	o.Verdicts = c.withinWindow(checker.CheckTimeline(o.Timeline, o.Judging))
	if i := slices.IndexFunc(o.Verdicts, func(v checker.Verdict) bool { return v.Disagreement }); i >= 0 {
		o.Err = errors.New(o.Verdicts[i].Why)
	}
	if rec.mayRestOnIgnoredSignal() {
		return rec.endUnsupported("the signal of the work was set while it ran: declare `stops` as true if the " +
			"real work ends then, and otherwise as false")
	}
	if o.CutShort != "" { // warnings and liveness need the whole run
		o.Verdicts = onlyFinalViolations(o.Verdicts)
		return o
	}
	if c.rules.onlyExclusion {
		o.dropLeaks()
		return rec.endAborted()
	}
	c.warn(rec)
	rec.warnOfAvoidableOverlaps()
	if o.violates(checker.Recovery) { // the calls of a job may be waiting, and not hung
		rec.warnings = slices.DeleteFunc(rec.warnings, func(w warning.Finding) bool { return w.Name == scenarios.HungCall })
	}
	if c.policy.explains(c.scenario) {
		o.Mechanisms = mechanism.Find(o.Timeline, o.Verdicts)
	}
	return rec.endAborted()
}

// mayRestOnIgnoredSignal reports whether some work was unprotected after it had been told to stop.
func (rec *recording) mayRestOnIgnoredSignal() bool {
	return rec.ignoredSignal != nil && slices.ContainsFunc(rec.outcome.Verdicts, func(verdict checker.Verdict) bool {
		return slices.ContainsFunc(verdict.Violations, func(v checker.Violation) bool {
			return (v.Kind == findings.KindOverlap || v.Kind == findings.KindReleasedEarly) && v.To > *rec.ignoredSignal
		})
	})
}

func (c *testCase) warn(rec *recording) {
	seen := &warning.Recording{
		History: rec.history, Scenario: c.scenario, Requests: rec.requests,
		Observed: c.footprint.Observed, Growth: rec.growth, Inspected: c.inspected(), LateSignal: rec.lateSignal,
		Candidates: c.footprint.locks.Candidates, Leftovers: rec.leftovers, BlockedLoop: rec.blockedLoop,
		Sealed:   rec.recovery.sealed,
		Hindered: rec.hindered, Overdue: rec.overdue, RepeatedInVain: rec.repeatedInVain,
		Overslept: rec.oversleptAt >= 0 && !timesLock(c.scenario),
	}
	rec.warnings = warning.Find(seen)
	if checker.Overall(rec.outcome.Verdicts) == checker.Violated {
		return // an incident would mostly report the same bug again
	}
	rec.reportLockErrors(c.entry.Guest)
	for name, incident := range warning.Incidents(seen) {
		rec.raise(name, incident, incident.Text)
	}
}

// warnOfAvoidableOverlaps reports the excused overlaps that a better lock would not have had.
func (rec *recording) warnOfAvoidableOverlaps() {
	for _, v := range rec.outcome.Verdicts {
		for _, x := range v.ExcusedOverlaps {
			name := scenarios.Warning(exclusion.WarningOf(x.Limitation))
			if _, raised := rec.outcome.Incidents[name]; name != "" && !raised {
				words := subject.Of(&rec.history.Header).Words.Limitations
				rec.raise(name, x.Overlap, x.Overlap.Text+": "+cmp.Or(words[x.Limitation.Name], x.Limitation.Text))
			}
		}
	}
}

// raise adds a warning whose incident a counterexample can show.
func (rec *recording) raise(name scenarios.Warning, incident checker.Violation, text string) {
	o := rec.outcome
	if o.Incidents == nil {
		o.Incidents = map[scenarios.Warning]checker.Violation{}
	}
	o.Incidents[name], rec.warnings = incident, append(rec.warnings, warning.Finding{Name: name, Text: text})
}

// reportWarnings puts the warnings into the outcome.
func (c *testCase) reportWarnings(rec *recording) {
	o := rec.outcome
	for _, w := range rec.warnings {
		switch {
		case w.Name == c.scenario.Warning:
			o.Warned = w.Text
		case o.Warnings == nil:
			o.Warnings = map[scenarios.Warning]string{w.Name: w.Text}
		default:
			o.Warnings[w.Name] = w.Text
		}
	}
}

// endUnsupported makes the result unknown, whatever the lock did with the error of a simulated server.
func (rec *recording) endUnsupported(lacking string) *Outcome {
	return rec.endWith(history.Event{F: history.Unsupported, Error: lacking})
}

// endWith checks the history again with a last event that explains why the run ended.
func (rec *recording) endWith(e history.Event) *Outcome {
	h, o := rec.history, rec.outcome
	e.Index, e.Process, e.Type, e.Key = 1, history.ProcessFault, history.Info, h.Header.Lock
	if n := len(h.Events); n > 0 {
		e.Index, e.Time = h.Events[n-1].Index+1, max(e.Time, h.Events[n-1].Time)
	}
	h.Events = append(h.Events, e)
	o.Err, o.Mechanisms = nil, nil
	o.dropLeaks()
	o.Timeline = checker.NewTimeline(h)
	o.Verdicts = checker.CheckTimeline(o.Timeline, o.Judging)
	return o
}
