package runner

import (
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/scenarios"
)

// window follows a run that Scenario.Grants ends.
type window struct {
	seen   int // events of the history
	grants int
	latest time.Duration // of a grant
	stall  time.Duration
	// stalled is when the run had no grant for too long, as far as that has been computed.
	stalled time.Duration
}

// closed reports whether a run has made its grants. It also ends one whose lock is stuck, and one that nears the event
// limit, which bounds the cost of a saturated server.
func (w *window) closed(r *run) bool {
	if r.rules.grants == 0 {
		return false
	}
	events := r.recorder.history.Events
	for ; w.seen < len(events); w.seen++ {
		if e := &events[w.seen]; e.Type == history.OK && (e.F == history.Acquire || e.F == history.TryAcquire) {
			w.grants, w.latest = w.grants+1, e.Time
		}
	}
	if w.stall == 0 {
		w.stall = 2*r.scenario.Grace + longestRound(r.scenario)
		if r.rules.waitsUntilStuck {
			w.stall = max(w.stall, r.stuckAfter()+longestRound(r.scenario))
		}
	}
	if r.world.Now() > w.stalled {
		w.stalled = r.due(w.latest, w.stall)
	}
	switch outcome := r.recording.Outcome; {
	case w.grants >= r.rules.grants*len(r.scenario.Programs):
	case r.world.Now() > w.stalled:
		outcome.Cut = measure.CutByStall
	case len(events)+len(r.recorder.requests) > r.eventLimit/5*4:
		outcome.Cut = measure.CutByEventLimit
	default:
		return false
	}
	return true
}

// longestRound bounds the time that a client spends on one round, apart from waiting for the lock.
func longestRound(s *scenarios.Scenario) (longest time.Duration) {
	for _, program := range s.Programs { // order-free: a maximum
		round := s.Lease
		for _, step := range program.Steps {
			if round += 2 * s.Latency.Max; step.SkipTo == 0 {
				round += step.For.Max
			}
		}
		longest = max(longest, round)
	}
	return longest
}

// stuckAfter is for how long a client must wait in vain to be stuck. The table allows for the longest timeouts of the
// client libraries. Clients with shorter ones need only the bound of a gate, which keeps a stuck run cheap.
func (r *run) stuckAfter() time.Duration {
	s := r.scenario
	allowances := r.bounds().Liveness - s.Grace
	return min(max(s.Grace, s.RecoveryBound())+allowances, max(s.Grace, tableRecoveryBound(s)))
}
