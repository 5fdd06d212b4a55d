package artifact

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/anomaly/verdict"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Explanation is why one run had an anomaly. It is much cheaper than the story that is made of it.
type Explanation struct {
	Cause   cause.Cause
	Anomaly anomaly.Anomaly
	// Overlap is the second verdict on the overlap that the anomaly is, or follows from; otherwise "".
	Overlap checker.Result
	// shown is the anomaly as a violation, and reported is the checker's own for it, if isViolation.
	shown, reported runner.Choice
	isViolation     bool
	// behind explains the overlap from which a stale or refused write follows.
	behind *Explanation
}

// HasStory is false for a run that failed because a command is not simulated.
func (x Explanation) HasStory() bool { return x.shown.Property != "" }

// Unexcused is a run with its evidence, and with nothing excused.
type Unexcused struct {
	verdict.Porcupine

	Outcome *runner.Outcome
	Data    *cause.Data
}

// NewUnexcused takes a run with a full trace, and its anomalies.
func NewUnexcused(outcome *runner.Outcome, report anomaly.Report) *Unexcused {
	whole := outcome.Timeline.Unexcused()
	data := cause.Join(whole, whole.Header.Lock, cmp.Or(outcome.Evidence, &evidence.Log{}))
	return &Unexcused{verdict.ByPorcupine(&report), outcome, data}
}

// ExplainAnomaly reports false if the run has none of that kind.
func (r *Unexcused) ExplainAnomaly(kind anomaly.Kind) (x Explanation, found bool) {
	a := r.Report.Find(kind)
	if a == nil {
		return x, false
	}
	return r.explain(r.Shown(*a)), true
}

// ExplainFailure reports false if the run has finished.
func (r *Unexcused) ExplainFailure() (x Explanation, found bool) {
	choice, aborted := r.Outcome.Find(runner.Wanted{Property: checker.LockCode})
	if !aborted {
		return x, r.Outcome.Timeline.Unsupported() != ""
	}
	return r.explainViolation(choice), true
}

func (r *Unexcused) explain(a anomaly.Anomaly) Explanation {
	x := Explanation{Anomaly: a, shown: choiceOf(&r.Outcome.Timeline.Header, a)}
	x.reported, x.isViolation = violationOf(r.Outcome, a)
	// The checker leaves out the part of an overlap that a fault excuses.
	if v := x.reported.Violation; x.isViolation && (a.Kind != anomaly.Overlap || v.From == a.From && v.To == a.To) {
		x.shown = x.reported
		x.shown.Violation.Overdue = nil // it says that an excuse has ended, and the table has none
	}
	x.shown.Finding = x.reported.Finding
	if a.Kind == anomaly.Overlap {
		x.Overlap = r.On(a)
	}
	x.Cause = r.causeOf(x.shown)
	if a.Kind != anomaly.StaleWrite && a.Kind != anomaly.Refused {
		return x
	}
	if overlap := r.Report.OverlapBehind(a); overlap != nil { // the write belongs to the flaw of that overlap
		x.behind = new(r.explain(*overlap))
		x.Cause, x.Overlap = x.behind.Cause, x.behind.Overlap
	}
	return x
}

func (r *Unexcused) explainViolation(choice runner.Choice) Explanation {
	return Explanation{Cause: r.causeOf(choice), shown: choice, reported: choice, isViolation: true}
}

func (r *Unexcused) causeOf(choice runner.Choice) cause.Cause {
	if r.Outcome.Evidence == nil && choice.Property != checker.LockCode {
		return cause.Cause{}
	}
	return r.Data.Explain(choice.Violation)
}

// Story makes the counterexample.
func (r *Unexcused) Story(x Explanation) story.Story {
	whole, h := *r.Outcome, &r.Outcome.Timeline.Header
	whole.Timeline = whole.Timeline.Unexcused()
	s := Story(&whole, x.shown).WithoutExcuses()
	if !x.isViolation {
		s.Title = fmt.Sprintf("%s: scenario %s, %s", verdict.Name(x.Anomaly.Kind), h.Scenario,
			visible.Line(h.Implementation))
	}
	if x.behind != nil {
		behind := r.Story(*x.behind)
		s.Conclusion = "the write follows from the overlap that began at " + quantity.Seconds(x.behind.Anomaly.From)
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
	if first, again := r.Data.Resent(x.Cause); first != nil {
		s.Sections = append(s.Sections, story.Section{Title: "resent command", Lines: []string{
			visible.Line(fmt.Sprintf("%s got no reply to the %s that it sent at %s, and sent it again at %s.", first.Client,
				ledger.Verb(first.Args), quantity.Seconds(first.Sent), quantity.Seconds(again.Sent))),
			"This run needs that. go-redis resends a command by default, and a plain Jedis does not.",
		}})
	}
	if r.Outcome.Oversleep.After > 0 {
		s.Sections = append(s.Sections, story.Section{Title: "timing", Lines: []string{
			"The waiters of this run were late: they skipped attempts that could only fail.",
			"So a retry or its reply can be late without a fault, as on a busy machine.",
		}})
	}
	return s
}

// Run has the files of the counterexample, whose story gets some further notes. The replay file records the checker's
// verdict, whichever that is.
func (r *Unexcused) Run(setup runner.Setup, x Explanation, notes ...story.Section) reports.Run {
	choice := x.reported
	if !x.isViolation {
		choice, _ = r.Outcome.Find(runner.Wanted{})
		choice.Property = cmp.Or(choice.Property, checker.MutualExclusion)
	}
	setup.Transport = runner.Transport(r.Outcome.Timeline.Header.Transport) // the table overrides that of the setup
	run := Of(setup, r.Outcome, choice)
	if x.HasStory() {
		r.addStory(&run, x, notes...)
	}
	return run
}

// addStory gives the files of a run the table's story, result and verdicts.
func (r *Unexcused) addStory(run *reports.Run, x Explanation, notes ...story.Section) {
	s := r.Story(x)
	s.Sections = append(s.Sections, notes...)
	run.Story = new(withSentences(s, r.Porcupine))
	run.Result = verdict.Failed
	if x.Anomaly.Kind != "" {
		run.Result = r.Phrase(x.Anomaly.Kind)
	}
	if !x.isViolation || run.Defect == "" || x.behind != nil {
		run.Defect, run.Fix = r.defectAndFix(x)
	}
	if r.Overlap() != nil {
		run.UnexcusedVerdicts = r.Results()
		run.Visualization = r.WritePage
	}
}

// defectAndFix are those of the overlap for a write that follows from one. A run without evidence has none.
func (r *Unexcused) defectAndFix(x Explanation) (name, fix string) {
	if x.behind != nil {
		x = *x.behind
	}
	if r.Outcome.Evidence == nil {
		return "", ""
	}
	v := cause.Violated{Property: x.shown.Property, Violation: x.shown.Violation}
	name = x.Cause.Defect(v.Property, v.Violation).Name
	return name, cause.Observed(r.Data.Facts(v, x.Cause)).Fix(name)
}

func withSentences(s story.Story, v verdict.Porcupine) story.Story {
	s.Sections = append(slices.Clip(s.Sections), story.Section{Title: "Porcupine's verdicts", Lines: v.Sentences()})
	return s
}
