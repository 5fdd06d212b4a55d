package artifact

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// reproduceWarning runs the seed of a warning that has an incident.
func reproduceWarning(row *campaign.Row, seed uint64, name scenarios.Warning) (Finding, error) {
	f := Finding{Setup: row.Setup(seed), Warning: name}
	err := f.Repeat(1, func(outcome *runner.Outcome) (runner.Choice, bool) {
		incident, shows := outcome.Incidents[name]
		return runner.Choice{Property: propertyOf(incident), Violation: incident}, shows
	})
	return f, rerunError(err)
}

// propertyOf is the property that an incident would violate if it were no warning.
func propertyOf(incident checker.Violation) checker.Property {
	switch incident.Kind {
	case findings.KindOverlap:
		return checker.MutualExclusion
	case findings.KindTwoLeaders, findings.KindTurns:
		return checker.OneLeader
	}
	return checker.Errors
}

// warningRun has the counterexample of a warning. Its replay file records the run's verdict, of which a warning is no
// part.
func (f Finding) warningRun() reports.Run {
	verdict, violated := f.Outcome.Find(runner.Wanted{})
	if !violated {
		verdict.Property = checker.MutualExclusion
	}
	run, story := Of(f.Setup, f.Outcome, verdict), Story(f.Outcome, f.Choice)
	story.Title = "warning " + string(f.Warning)
	if f.Warning == scenarios.Leftover {
		story.Source = cmp.Or(f.leftBy(story.Steps), story.Source)
	}
	if story.Unexplained && len(story.Facts) == 0 { // the warning itself says what happened
		story.Flaw, story.Conclusion = "", ""
	}
	run.Story, run.Defect, run.Visualization = &story, string(f.Warning), porcupinePage(f.Outcome, f.Choice, nil)
	run.Fix = Fix(f.Outcome, runner.Choice{}, run.Defect)
	return run
}

// leftBy is the line of the request that left something on the server. That is the last server event of the incident;
// its other events are the calls that failed to clean up.
func (f Finding) leftBy(steps []story.Step) (source story.Source) {
	for _, step := range steps {
		if slices.Contains(f.Choice.Violation.Events, step.Event) && !f.Outcome.Timeline.Events[step.Event-1].ByClient() {
			source = step.Source
		}
	}
	return source
}
