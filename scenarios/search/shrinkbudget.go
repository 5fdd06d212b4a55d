package search

import (
	"cmp"
	"time"

	"github.com/picklock-dev/picklock/scenarios/runner"
)

// ShrinkTimeCap is the default limit on the wall time of shrinking. It is far above what the default budget takes, so
// that a busy machine gets the same result as an idle one.
const ShrinkTimeCap = 2 * time.Minute

const (
	defaultEvents = 1_000_000
	setupEvents   = 200 // what setting up a run is charged, so that tiny runs are not free
	userWeight    = 3   // events of a user-supplied lock cost more: its real client runs over the wire, in a worker
)

// spend runs a setup and charges it to the budget.
func (r *shrinking) spend(setup runner.Setup) (*runner.Outcome, error) {
	outcome, err := runner.Finish(r.t, setup)
	r.runs++
	r.events += setupEvents
	switch {
	case outcome == nil:
	case outcome.Timeline != nil && outcome.Timeline.Header.Opaque:
		r.events += userWeight * outcome.Events
	default:
		r.events += outcome.Events
	}
	return outcome, err
}

// enough reports whether no further run may be tried.
func (r *shrinking) enough() bool {
	if r.over = r.over || r.spent(); r.over {
		return true
	}
	select {
	case <-r.Enough:
		r.over, r.interrupted = true, true
	default:
	}
	return r.over
}

func (r *shrinking) spent() bool {
	if r.Runs > 0 {
		return r.runs >= r.Runs || r.Events > 0 && r.events >= r.Events
	}
	return r.events >= cmp.Or(r.Events, defaultEvents)
}

// Caveat says why the result may not be the smallest. It is empty after a complete search.
func (s *Shrunk) Caveat() string {
	switch {
	case s.Interrupted:
		return "shrinking hit its time limit, so a rerun may print another counterexample"
	case !s.Complete:
		return "shrinking used up its budget, so a smaller counterexample may exist"
	}
	return ""
}
