package search

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// 70aa7684 saved some open calls as violations that now get the warning hung-call. A regression case with such a file
// must keep its result.

const becameWarning = "the recorded open call is still there, and now gets the warning hung-call"

// onlyWarnsOfOpenCall checks the history as 70aa7684 did, which took each overdue call for endless. The warning alone
// does not tell, since a call that returns in time can get it too.
func onlyWarnsOfOpenCall(outcome *runner.Outcome) bool {
	_, warns := outcome.Warnings[scenarios.HungCall]
	if !warns || len(outcome.Overdue) == 0 || checker.Overall(outcome.Verdicts) == checker.Violated {
		return false
	}
	h := *outcome.Timeline.History
	h.Events = slices.Clone(h.Events)
	for _, index := range outcome.Overdue {
		h.Events[index-1].Endless = true
	}
	return checker.Overall(checker.NewTimeline(&h).Check(outcome.Judging)) == checker.Violated
}

// BecameWarning reports whether the run has the open call of the file, which now only gets the warning.
func (r *Replay) BecameWarning(outcome *runner.Outcome) bool {
	return r.Property == checker.Recovery && r.Kind == checker.KindPending && onlyWarnsOfOpenCall(outcome)
}

// BecameWarning reports whether the run is as the script says, except that its open call only gets the warning.
func (s *Script) BecameWarning(outcome *runner.Outcome) bool {
	want, got := expectationOf(s.Expected), expectationOf(Events(outcome))
	return slices.Equal(want.violations, []string{string(checker.Recovery) + " " + checker.KindPending}) &&
		onlyWarnsOfOpenCall(outcome) && slices.Equal(append(want.events, nothingViolated), got.events)
}
