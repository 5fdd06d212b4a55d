package save

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/chart"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// RunOf has the files of a run that is over, with the story of how the property is violated, or any if it is empty.
// Without a violation there is no story, and the files say that the property held, or the first that did.
func RunOf(setup runner.Setup, outcome *runner.Outcome, property checker.Property) reports.Run {
	choice, violated := outcome.Find(runner.Wanted{Property: property})
	if !violated {
		held := slices.IndexFunc(outcome.Verdicts, func(v checker.Verdict) bool {
			return v.Result == checker.Holds && !v.Skipped
		})
		if choice.Property = cmp.Or(property, checker.MutualExclusion); property == "" && held >= 0 {
			choice.Property = outcome.Verdicts[held].Property
		}
	}
	return artifact.Of(setup, outcome, choice)
}

// WriteRun writes the folder of a run, with its plots.
func WriteRun(folder string, run reports.Run, origin reports.Origin) error {
	run.Plots, run.Origin = chart.WritePlots, origin
	return reports.WriteFolder(folder, run)
}

// DraftRun writes the same files into a draft, for reports.Publish.
func DraftRun(draft string, run reports.Run) error {
	run.Plots = chart.WritePlots
	return reports.Draft(draft, run)
}
