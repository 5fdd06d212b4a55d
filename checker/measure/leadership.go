package measure

import (
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// Leadership is the figures of a leader loop. The process that did the duty last is the leader.
type Leadership struct {
	// Takeovers counts the duties that followed one of another process.
	Takeovers int `json:"takeovers"`
	// Leaderless has the times from the end of a leader to the next duty, or to the end of the span. A leader ends with
	// its crash or the return of its loop. One that is replaced before that ends with its last duty.
	Leaderless Distribution `json:"leaderless,omitempty"`
	// LongestGap is the longest time from a duty to the next, or to the end of the span. It is -1 without a duty.
	LongestGap time.Duration `json:"longest_gap"`
}

// leadership follows the duties up to the end of the span.
func (r *Run) leadership(end time.Duration) *Leadership {
	l := &Leadership{LongestGap: -1}
	var duty, stopped *history.Event // the latest one, and the end of its process or loop
	closeGap := func(at time.Duration) {
		if duty != nil {
			l.LongestGap = max(l.LongestGap, at-duty.Time)
		}
		if stopped != nil && stopped.Time < end {
			l.Leaderless = append(l.Leaderless, int64(at-stopped.Time))
		}
	}
	for i := range r.Events {
		e := &r.Events[i]
		ofLeader := duty != nil && e.Process == duty.Process
		switch {
		case e.F == history.Duty:
			replaces := duty != nil && !ofLeader
			if replaces {
				l.Takeovers++
			}
			if replaces && stopped == nil {
				stopped = duty
			}
			closeGap(e.Time)
			duty, stopped = e, nil
		case ofLeader && stopped == nil && (e.F == history.Crash || e.F == history.Return):
			stopped = e
		}
	}
	closeGap(end)
	l.Leaderless = Merge(l.Leaderless)
	return l
}
