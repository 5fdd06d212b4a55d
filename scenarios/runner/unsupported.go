package runner

import (
	"cmp"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
)

// unsupported ends the run because a simulated server lacks a feature of the real one. Servers report this themselves,
// on the engine's goroutine: the lock may hide the error or take a fallback path that it never takes in production.
func (r *run) unsupported(server, feature string) {
	r.lacking = cmp.Or(r.lacking, "the simulated "+server+" does not support "+feature)
}

// recordUnsupported makes the result unknown, whatever the lock did with the error.
func (r *run) recordUnsupported(outcome *Outcome) {
	h := &r.recorder.history
	e := history.Event{
		Index: 1, Process: history.ProcessFault, Type: history.Info, F: history.Unsupported, Key: r.scenario.Lock,
		Error: r.lacking,
	}
	if n := len(h.Events); n > 0 {
		e.Index, e.Time = h.Events[n-1].Index+1, h.Events[n-1].Time
	}
	h.Events = append(h.Events, e)
	outcome.Err, outcome.Leaks = nil, nil
	outcome.Timeline, outcome.Strikes = checker.NewTimeline(h), r.injector.Strikes()
	outcome.Verdicts = outcome.Timeline.Check(outcome.Judging)
}
