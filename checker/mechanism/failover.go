package mechanism

import (
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/upgrade"
)

// readFailover reports whether an event is an injected failover, whether that lost nothing, and whether the old primary
// kept serving those who were connected.
func readFailover(e *history.Event) (is, kept, goesOn bool) {
	switch f := e.Fault; {
	case e.F != history.FaultApplied, f != nil && f.Kind != history.FaultFailOver:
		return false, false, false
	case f != nil && f.Kept != nil:
		return true, *f.Kept, f.For > 0
	}
	return upgrade.Failover(e.Command)
}

func goesOn(failover *history.Event) bool {
	_, _, serves := readFailover(failover)
	return serves
}
