package search

import (
	"testing"

	"github.com/picklock-dev/picklock/scenarios/runner"
)

// asRecordedWithoutReplyTimeout returns the passing run that a release without the reply timeout has saved, if its hash
// says so, and otherwise the present outcome. A regression case thus still tests the repair.
func (r *Replay) asRecordedWithoutReplyTimeout(t *testing.T, setup runner.Setup, now *runner.Outcome) *runner.Outcome {
	_, violatedNow := now.Find(r.Wanted)
	if violatedNow || now.Hash == r.Hash || !now.ReplyTimedOut || r.ReplyTimedOut {
		return now
	}
	setup.NoReplyTimeout = true
	recorded, err := runner.Finish(t, setup)
	if err != nil || recorded.Hash != r.Hash {
		return now
	}
	if _, violated := recorded.Find(r.Wanted); violated {
		return now
	}
	return recorded
}
