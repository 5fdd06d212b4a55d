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

// asFormerlyChecked returns the outcome with the verdicts of 70aa7684, which took each overdue call for endless. It is
// nil if no such call has the warning. The warning alone does not tell, since a call that returns in time can get it.
func asFormerlyChecked(outcome *runner.Outcome) *runner.Outcome {
	if _, warns := outcome.Warnings[scenarios.HungCall]; !warns || len(outcome.Overdue) == 0 {
		return nil
	}
	h := *outcome.Timeline.History
	h.Events = slices.Clone(h.Events)
	for _, index := range outcome.Overdue {
		h.Events[index-1].Endless = true
	}
	former := *outcome
	former.Verdicts = checker.NewTimeline(&h).Check(outcome.Judging)
	return &former
}

// BecameWarning reports whether the file's violation is an open call of the run that now only gets the warning.
func (r *Replay) BecameWarning(outcome *runner.Outcome) bool {
	former := asFormerlyChecked(outcome)
	if former == nil {
		return false
	}
	_, showed := former.Find(r.Wanted)
	_, shows := outcome.Find(r.Wanted)
	return showed && !shows
}

// BecameWarning reports whether the run is as the script says, except that its open call only gets the warning.
func (s *Script) BecameWarning(outcome *runner.Outcome) bool {
	former := asFormerlyChecked(outcome)
	return former != nil && s.Matches(Events(former)) && !s.Matches(Events(outcome))
}
