package artifact

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// reproduceWarning runs the seed of a warning that has an incident.
func reproduceWarning(row *campaign.Row, seed uint64, name scenarios.Warning) (f Finding, err error) {
	f.Setup, f.Warning = row.Setup(seed), name
	f.Setup.Trace = sim.Full
	if f.Outcome, err = runner.Finish(new(testing.T), f.Setup); err != nil {
		return f, fmt.Errorf("it could not be run again: %w", err)
	}
	incident, shows := f.Outcome.Incidents[name]
	if f.Choice = (runner.Choice{Property: propertyOf(incident), Violation: incident}); !shows {
		return f, ErrNotReproduced
	}
	return f, nil
}

// propertyOf is the property that an incident would violate if it were no warning.
func propertyOf(incident checker.Violation) checker.Property {
	switch incident.Kind {
	case checker.KindOverlap:
		return checker.MutualExclusion
	case checker.KindTwoLeaders, checker.KindTurns:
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
	run.Story, run.Defect = &story, string(f.Warning)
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
