package artifact

import (
	"fmt"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/anomaly/verdict"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Measured is a violation in a run of the table, of a sweep or of an envelope.
type Measured struct {
	// Porcupine is about the overlap that the violation is, or follows from. Its Overlap is nil if there is none.
	verdict.Porcupine

	// Origin is the violation whose cause explains this one. For a write that follows from an overlap it is that
	// overlap. For a stuck lock it is the same wait as a further property has it, which knows the servers' data and the
	// other waiters. Otherwise it is the violation itself.
	Origin runner.Choice
	Cause  cause.Cause
	Data   *cause.Data // nil without evidence

	outcome *runner.Outcome
	choice  runner.Choice // as its story shows it
}

// Measure returns nil unless the run has the table's results.
func Measure(outcome *runner.Outcome, choice runner.Choice) *Measured {
	tl := outcome.Timeline
	if !tl.Header.HasTableResults() {
		return nil
	}
	m := &Measured{Origin: choice, outcome: outcome, choice: choice}
	m.Porcupine = verdict.OfMeasurement(tl.History).About(choice.Property, choice.Violation)
	if m.followsFromOverlap() {
		m.Origin = runner.Choice{Property: checker.MutualExclusion, Violation: verdict.Violation(tl, *m.Overlap())}
	}
	if v := choice.Violation; choice.Property == measure.Stuck {
		wait, found := outcome.Find(runner.Wanted{Property: checker.Liveness, Lasting: (v.To - v.From) / 2})
		if found && wait.Violation.From <= outcome.End { // a later one is from the recovery check
			m.Origin, m.choice.Violation, m.choice.Finding = wait, wait.Violation, wait.Finding
		}
	}
	if outcome.Evidence != nil {
		m.Data = cause.Join(tl, tl.Header.Lock, outcome.Evidence)
		m.Cause = m.Data.Explain(m.Origin.Violation)
	}
	return m
}

func (m *Measured) followsFromOverlap() bool {
	return m.Overlap() != nil && verdict.KindOf(m.choice.Property) != anomaly.Overlap
}

// Resent returns the first and the second request if the cause needs a command that was sent again.
func (m *Measured) Resent() (first, again *ledger.Entry) {
	if m.Data == nil {
		return nil, nil
	}
	return m.Data.Resent(m.Cause)
}

// complete adds to a story what only a measurement knows.
func (m *Measured) complete(s *story.Story) {
	if m.followsFromOverlap() {
		m.takeCauseOfOverlap(s)
	}
	if first, again := m.Resent(); first != nil {
		s.Sections = append(s.Sections, story.Section{Title: "resent command", Lines: []string{
			visible.Line(fmt.Sprintf("%s got no reply to the %s that it sent at %s, and sent it again at %s.", first.Client,
				ledger.Verb(first.Args), quantity.Seconds(first.Sent), quantity.Seconds(again.Sent))),
			"go-redis resends a command by default, and a plain Jedis does not.",
		}})
	}
	if m.outcome.Oversleep.After > 0 {
		s.Sections = append(s.Sections, story.Section{Title: "timing", Lines: []string{
			"The waiters of this run were late: they skipped attempts that could only fail.",
			"So a retry or its reply can be late without a fault, as on a busy machine.",
		}})
	}
	if m.Overlap() != nil || m.Report.Find(anomaly.Overlap) == nil {
		*s = withSentences(*s, m.Porcupine)
	}
}

func (m *Measured) takeCauseOfOverlap(s *story.Story) {
	tl, overlap := m.outcome.Timeline, m.Origin.Violation
	origin := story.Explain(tl, m.Origin.Property, overlap, nil, m.outcome.Evidence)
	follows := visible.Line(fmt.Sprintf("the write follows from the overlap of %s that began at %s",
		verdict.Holders(tl, *m.Overlap()), quantity.Seconds(overlap.From)))
	s.Conclusion, s.Flaw, s.Facts, s.Source = follows, "", nil, origin.Source
	s.Unexplained = false
	if origin.Flaw == "" || origin.Unexplained {
		return
	}
	s.Conclusion += ", in which " + origin.Conclusion
	s.Flaw = follows + ", in which " + origin.Flaw
	for _, f := range origin.Facts {
		f.Step = 0 // the overlap's steps are not shown
		s.Facts = append(s.Facts, f)
	}
}

// describe gives the files of a run its result and Porcupine's verdicts.
func (m *Measured) describe(run *reports.Run) {
	if kind := verdict.KindOf(m.choice.Property); kind != "" {
		run.Result = m.Phrase(kind)
	}
	if all := verdict.ByPorcupine(m.Report); all.Overlap() != nil {
		run.UnexcusedVerdicts = all.Results()
	}
}

// TableResults says what a cell would say of a measurement.
func TableResults(outcome *runner.Outcome) (names []string) {
	h := outcome.Timeline.History
	verdicts := verdict.OfMeasurement(h)
	for _, a := range verdicts.Report.Anomalies {
		names = append(names, verdicts.Phrase(a.Kind))
	}
	if cause.Abort(h) != nil || outcome.Timeline.Unsupported() != "" {
		names = append(names, verdict.Failed)
	}
	return names
}
