package mechanism

import "github.com/picklock-dev/picklock/checker/history"

// readFailover reports whether an event is an injected failover, whether that lost nothing, and whether the old primary
// kept serving those who were connected.
func readFailover(e *history.Event) (is, kept, goesOn bool) {
	f := e.Fault
	if e.F != history.FaultApplied || f == nil || f.Kind != history.FaultFailOver {
		return false, false, false
	}
	return true, f.Kept != nil && *f.Kept, f.For > 0
}

func goesOn(failover *history.Event) bool {
	_, _, serves := readFailover(failover)
	return serves
}
