package compare

import (
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// This file has what other commands say of a saved run of the table.

// AsInTable gives the files of a replayed run the table's result and verdicts, if it has an overlap.
func AsInTable(run *reports.Run, setup runner.Setup, outcome *runner.Outcome) {
	traced := newTracedRun(outcome, trial.Check(&setup, outcome))
	if x, found := traced.explainResult(resultOverlap); found {
		traced.addStory(run, resultOverlap, x)
	}
}

// Story is the counterexample of a violation in a run of the table. Of several overlaps, it has the table's.
func Story(outcome *runner.Outcome, choice runner.Choice) story.Story {
	traced := newTracedRun(outcome, anomaly.Check(outcome.Timeline.History))
	x, _ := traced.explainResult(resultOverlap)
	if choice.Violation.Kind != checker.KindOverlap || !x.isViolation {
		x = traced.explainViolation(choice)
	}
	return traced.story(x)
}

// Unreported has a counterexample for each anomaly of a run that none of the checker's violations shows.
func Unreported(setup runner.Setup, outcome *runner.Outcome) (all []story.Story) {
	traced := newTracedRun(outcome, trial.Check(&setup, outcome))
	for _, a := range traced.report.Anomalies {
		x := traced.explain(traced.shown(a))
		if x.isViolation {
			continue
		}
		s := traced.story(x)
		if a.Kind == anomaly.Overlap {
			s = traced.addToStory(s)
		}
		all = append(all, s)
	}
	return all
}

// Results says what a cell would say of a run.
func Results(setup runner.Setup, outcome *runner.Outcome) (names []string) {
	report := trial.Check(&setup, outcome)
	verdicts := verdictsOf(&report)
	for _, a := range report.Anomalies {
		names = append(names, verdicts.phrase(resultOf(a.Kind)))
	}
	if cause.Abort(outcome.Timeline.History) != nil || outcome.Timeline.Unsupported() != "" {
		names = append(names, resultFailed.name)
	}
	return names
}
