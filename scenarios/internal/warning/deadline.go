package warning

import (
	"fmt"

	"github.com/picklock-dev/picklock/scenarios"
)

// uninformed reports whether there were holds, and none came with a deadline or a loss signal.
func (r *Recording) uninformed() bool {
	holds := 0
	for i := range r.Events {
		if e := &r.Events[i]; acquired(e, e) {
			if holds++; e.Notifies || e.Deadline != 0 && !e.Assumed {
				return false
			}
		}
	}
	return holds > 0
}

// unknownDeadline is about holders that cannot time themselves: the lock renews out of their sight, or runs them.
func unknownDeadline(r *Recording) string {
	switch {
	case !r.Inspected || r.assumesDeadline() || !r.uninformed():
		return ""
	case r.Observed.Callback:
		return "the lock does not end the context of its callback when the hold is over, so a long critical section " +
			"runs beside the next holder"
	case r.Scenario.Server == scenarios.ZooKeeperMachine:
		return "the lock has neither a deadline nor a loss signal, so a holder cannot know that its session has ended"
	}
	return "the lock has neither a deadline nor a loss signal, so a holder cannot know that its renewal has failed"
}

// assumesDeadline reports whether the workload ends a hold one lease after its grant, if the lock tells it nothing.
func (r *Recording) assumesDeadline() bool {
	return !r.Header.Renews && !r.Observed.Callback && r.Scenario.Server != scenarios.ZooKeeperMachine
}

// assumedDeadline is about the other holders that are told nothing. The workload dates their holds by the requests,
// which an application does not see.
func assumedDeadline(r *Recording) string {
	if !r.Inspected || !r.assumesDeadline() || !r.uninformed() {
		return ""
	}
	return "the lock has neither a deadline nor a loss signal, so a holder cannot know when its hold ends; this test " +
		"assumes that it stops in time"
}

func lateLossSignal(r *Recording) string {
	const consequence = "got its loss signal too, so a listener cannot tell a release from a loss"
	switch {
	case r.LateSignal != nil:
		return fmt.Sprintf("%s released its hold with success at %v and %s", r.LateSignal.Node, millis(r.LateSignal.Time),
			consequence)
	case r.Inspected && r.Observed.LostInRelease:
		return "a holder released with success while a background request was under way, and " + consequence
	}
	return ""
}
