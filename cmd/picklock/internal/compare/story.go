package compare

import (
	"cmp"
	"fmt"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// explanation is why one run had an anomaly. It is much cheaper than the story that is made of it.
type explanation struct {
	cause   cause.Cause
	anomaly anomaly.Anomaly
	// overlap is the second verdict on the overlap that the anomaly is, or follows from; otherwise "".
	overlap checker.Result
	// shown is the anomaly as a violation, and reported is the checker's own for it, if isViolation.
	shown, reported runner.Choice
	isViolation     bool
	// behind explains the overlap from which a stale or refused write follows.
	behind *explanation
}

// tracedRun is a run with its evidence, and with nothing excused.
type tracedRun struct {
	verdicts

	outcome *runner.Outcome
	data    *cause.Data
}

func newTracedRun(outcome *runner.Outcome, report anomaly.Report) *tracedRun {
	whole := outcome.Timeline.Unexcused()
	data := cause.Join(whole, whole.Header.Lock, cmp.Or(outcome.Evidence, &evidence.Log{}))
	return &tracedRun{verdictsOf(&report), outcome, data}
}

// explainResult reports false if the run does not have the result.
func (r *tracedRun) explainResult(wanted result) (x explanation, found bool) {
	if wanted == resultFailed {
		choice, aborted := r.outcome.Find(runner.Wanted{Property: checker.LockCode})
		if !aborted {
			return x, r.outcome.Timeline.Unsupported() != ""
		}
		return r.explainViolation(choice), true
	}
	a := r.report.Find(wanted.kind)
	if a == nil {
		return x, false
	}
	return r.explain(r.shown(*a)), true
}

func (r *tracedRun) explain(a anomaly.Anomaly) explanation {
	x := explanation{anomaly: a, shown: choiceOf(&r.outcome.Timeline.Header, a)}
	x.reported, x.isViolation = violationOf(r.outcome, a)
	// The checker leaves out the part of an overlap that a fault excuses.
	if v := x.reported.Violation; x.isViolation && (a.Kind != anomaly.Overlap || v.From == a.From && v.To == a.To) {
		x.shown = x.reported
	}
	x.shown.Finding = x.reported.Finding
	if a.Kind == anomaly.Overlap {
		x.overlap = r.on(a)
	}
	x.cause = r.causeOf(x.shown)
	if a.Kind != anomaly.StaleWrite && a.Kind != anomaly.Refused {
		return x
	}
	if overlap := r.report.OverlapBehind(a); overlap != nil { // the write belongs to the flaw of that overlap
		x.behind = new(r.explain(*overlap))
		x.cause, x.overlap = x.behind.cause, x.behind.overlap
	}
	return x
}

func (r *tracedRun) explainViolation(choice runner.Choice) explanation {
	return explanation{cause: r.causeOf(choice), shown: choice, reported: choice, isViolation: true}
}

func (r *tracedRun) causeOf(choice runner.Choice) cause.Cause {
	if r.outcome.Evidence == nil && choice.Property != checker.LockCode {
		return cause.Cause{}
	}
	return r.data.Explain(choice.Violation)
}

// story makes the counterexample.
func (r *tracedRun) story(x explanation) story.Story {
	whole, h := *r.outcome, &r.outcome.Timeline.Header
	whole.Timeline = whole.Timeline.Unexcused()
	s := artifact.Story(&whole, x.shown).WithoutExcuses()
	if !x.isViolation {
		s.Title = fmt.Sprintf("%s: scenario %s, %s", resultOf(x.anomaly.Kind).name, h.Scenario,
			visible.Line(h.Implementation))
	}
	if x.behind != nil {
		behind := r.story(*x.behind)
		s.Conclusion = "the write follows from the overlap that began at " + quantity.Seconds(x.behind.anomaly.From)
		s.Flaw, s.Facts = "", nil
		if behind.Flaw != "" {
			s.Flaw = s.Conclusion + ", in which " + behind.Flaw
			for _, f := range behind.Facts {
				f.Step = 0 // it is a step of the other story
				s.Facts = append(s.Facts, f)
			}
		}
		if behind.Conclusion != "" {
			s.Conclusion += ", in which " + behind.Conclusion
		}
		s.Source = behind.Source
	}
	if first, again := r.data.Resent(x.cause); first != nil {
		s.Sections = append(s.Sections, story.Section{Title: "resent command", Lines: []string{
			visible.Line(fmt.Sprintf("%s got no reply to the %s that it sent at %s, and sent it again at %s.", first.Client,
				ledger.Verb(first.Args), quantity.Seconds(first.Sent), quantity.Seconds(again.Sent))),
			"This run needs that. go-redis resends a command by default, and a plain Jedis does not.",
		}})
	}
	if r.outcome.Oversleep.After > 0 {
		s.Sections = append(s.Sections, story.Section{Title: "timing", Lines: []string{
			"The waiters of this run were late: they skipped attempts that could only fail.",
			"So a retry or its reply can be late without a fault, as on a busy machine.",
		}})
	}
	return s
}
