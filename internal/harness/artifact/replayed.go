package artifact

import (
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/anomaly/verdict"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// This file has what the commands say of a single run in the words of the table.

// AsInTable gives the files of a replayed run the table's result and verdicts, if it has an overlap.
func AsInTable(run *reports.Run, setup runner.Setup, outcome *runner.Outcome) {
	traced := NewUnexcused(outcome, trial.Check(&setup, outcome))
	if x, found := traced.ExplainAnomaly(anomaly.Overlap); found {
		traced.addStory(run, x)
	}
}

// TableStory is the counterexample of a violation in a run of the table. Of several overlaps, it has the table's.
func TableStory(outcome *runner.Outcome, choice runner.Choice) story.Story {
	traced := NewUnexcused(outcome, anomaly.Check(outcome.Timeline.History))
	x, _ := traced.ExplainAnomaly(anomaly.Overlap)
	if choice.Violation.Kind != checker.KindOverlap || !x.isViolation {
		x = traced.explainViolation(choice)
	}
	return traced.Story(x)
}

// Unreported has a counterexample for each anomaly of a run that none of the checker's violations shows.
func Unreported(setup runner.Setup, outcome *runner.Outcome) (all []story.Story) {
	traced := NewUnexcused(outcome, trial.Check(&setup, outcome))
	for _, a := range traced.Report.Anomalies {
		x := traced.explain(traced.Shown(a))
		if x.isViolation {
			continue
		}
		s := traced.Story(x)
		if a.Kind == anomaly.Overlap {
			s = withSentences(s, traced.Porcupine)
		}
		all = append(all, s)
	}
	return all
}

// TableResults says what a cell would say of a run.
func TableResults(setup runner.Setup, outcome *runner.Outcome) (names []string) {
	report := trial.Check(&setup, outcome)
	verdicts := verdict.ByPorcupine(&report)
	for _, a := range report.Anomalies {
		names = append(names, verdicts.Phrase(a.Kind))
	}
	if cause.Abort(outcome.Timeline.History) != nil || outcome.Timeline.Unsupported() != "" {
		names = append(names, verdict.Failed)
	}
	return names
}

// WithVerdicts names both properties in a counterexample. Outside the table, it does so only for an overlap that
// violates both, since a CI check has its own verdicts.
func WithVerdicts(s story.Story, h *history.History, ofTable bool) story.Story {
	if h.Header.Function() != "" || !ofTable && s.Violation.Kind != checker.KindOverlap {
		return s
	}
	v := verdict.ByPorcupine(new(anomaly.Check(h)))
	if v.Violation == nil && !ofTable {
		return s
	}
	return withSentences(s, v)
}
