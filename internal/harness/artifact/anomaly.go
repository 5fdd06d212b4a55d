package artifact

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/anomaly/verdict"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// violationOf finds the checker's violation for an anomaly, which has the best explanation.
func violationOf(outcome *runner.Outcome, a anomaly.Anomaly) (choice runner.Choice, found bool) {
	switch a.Kind {
	case anomaly.Overlap:
		choice, found = overlapAt(outcome, a)
	case anomaly.Stuck:
		choice, found = outcome.Find(runner.Wanted{Property: checker.Liveness, Lasting: (a.To - a.From) / 2})
	case anomaly.StaleWrite, anomaly.Refused: // the checker asks when a write was sent, and not what became of it
	}
	return choice, found && choice.Violation.From <= outcome.End // a later one is from the recovery check
}

// overlapAt picks among the overlaps of a run. It prefers one that begins with the anomaly, and then one with a bug
// pattern.
func overlapAt(outcome *runner.Outcome, a anomaly.Anomaly) (runner.Choice, bool) {
	var all []runner.Choice
	for i := range outcome.Mechanisms {
		f := &outcome.Mechanisms[i]
		all = append(all, runner.Choice{Property: f.Property, Violation: f.Violation, Finding: f})
	}
	for _, verdict := range outcome.Verdicts {
		for _, v := range verdict.Violations {
			if !verdict.Skipped {
				all = append(all, runner.Choice{Property: verdict.Property, Violation: v})
			}
		}
	}
	all = slices.DeleteFunc(all, func(c runner.Choice) bool {
		return c.Property != checker.MutualExclusion || c.Violation.Kind != checker.KindOverlap || !coincides(c.Violation, a)
	})
	if len(all) == 0 {
		return runner.Choice{}, false
	}
	return all[max(slices.IndexFunc(all, func(c runner.Choice) bool { return c.Violation.From == a.From }), 0)], true
}

// coincides reports whether a violation is an overlap of the same holders at the same time.
func coincides(v checker.Violation, a anomaly.Anomaly) bool {
	isOther := func(process int) bool {
		return !slices.ContainsFunc(a.Events, func(grant history.Event) bool { return grant.Process == process })
	}
	return v.From <= a.To && a.From <= v.To && !slices.ContainsFunc(v.Processes, isOther)
}

// explainedAs has the property of a gate under which each kind of anomaly is explained.
var explainedAs = map[anomaly.Kind]checker.Property{
	anomaly.Overlap: checker.MutualExclusion, anomaly.StaleWrite: checker.Resource, anomaly.Refused: checker.TokenOrder,
	anomaly.Stuck: checker.Liveness,
}

// choiceOf words an anomaly as a violation.
func choiceOf(h *history.Header, a anomaly.Anomaly) runner.Choice {
	return runner.Choice{Property: explainedAs[a.Kind], Violation: verdict.Violation(h, a)}
}
