package campaign

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// measure notes the figures of a run's workload.
func (a *answer) measure(s *scenarios.Scenario, seed uint64, outcome *runner.Outcome) {
	var err error
	if a.Summary, err = summarise(s, outcome); err != nil {
		a.Failures = remark(seed, err.Error())
	}
	verdicts := outcome.Verdicts
	if outcome.Unrecovered && outcome.Timeline.Header.HasTableResults() {
		verdicts, a.Probed = withoutProbes(outcome)
	}
	a.Result = checker.Overall(verdicts)
}

// withoutProbes returns the verdicts on the workload, and names what only the recovery check has shown.
func withoutProbes(outcome *runner.Outcome) (verdicts []checker.Verdict, probed []string) {
	ofWorkload := func(v checker.Violation) bool { return v.From < outcome.End }
	for _, v := range outcome.Verdicts {
		if v.Result == checker.Violated && !slices.ContainsFunc(v.Violations, ofWorkload) {
			probed = append(probed, string(v.Property))
		} else {
			verdicts = append(verdicts, v)
		}
	}
	for _, f := range outcome.Mechanisms {
		if !ofWorkload(f.Violation) {
			probed = append(probed, f.Mechanism.Ref)
		}
	}
	return verdicts, probed
}

// countOnlyAskedProbes leaves out what only picklock's own calls have shown, unless the sweep counts it by name.
func countOnlyAskedProbes(run *measure.SweepRun, probed []string) {
	for _, shown := range probed {
		names := func(find string) bool {
			return mechanism.Is(shown, find) || checker.Covers(checker.Property(find), checker.Property(shown))
		}
		if run.Find != "" && slices.ContainsFunc(strings.Split(run.Find, ","), names) {
			run.Result = checker.Violated
		} else {
			run.Shown = slices.DeleteFunc(run.Shown, func(other string) bool { return other == shown })
		}
	}
}

// workloadOnly leaves out the calls of a failed recovery check.
func workloadOnly(outcome *runner.Outcome) *timeline.Timeline {
	h := *outcome.Timeline.History
	end := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.F == history.WorkloadEnd })
	if !outcome.Unrecovered || end < 0 {
		return outcome.Timeline
	}
	h.Events = h.Events[:end+1]
	return checker.NewTimeline(&h)
}

// summarise measures a run. Only the history of a lock on ZooKeeper has all requests.
func summarise(s *scenarios.Scenario, outcome *runner.Outcome) (*measure.Summary, error) {
	run, err := measure.OfClaims(workloadOnly(outcome)) // they are the whole holds, except in the view of a gate
	if err != nil {
		return nil, err
	}
	if len(outcome.Requests) > 0 {
		run.Requests = outcome.Requests
	}
	if len(outcome.WakeUps) > 0 {
		run.WakeUps = outcome.WakeUps
	}
	run.MarkSkipped(outcome.Skipped)
	for _, ranges := range outcome.Busy {
		periods := make([]measure.Period, len(ranges))
		for i, r := range ranges {
			periods[i] = measure.Period{From: r.Min, To: r.Max}
		}
		run.Busy = append(run.Busy, periods)
	}
	if s.Grants > 0 {
		summary := run.SteadyState()
		summary.Window.Cut = outcome.Cut
		return summary, nil
	}
	return run.Summary(), nil
}
