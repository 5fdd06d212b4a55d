package mechanism

import (
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/upgrade"
)

// readFailover reports whether an injected fault is a failover, whether that lost nothing, and whether the old primary
// kept serving those who were connected.
func readFailover(e *history.Event) (is, kept, goesOn bool) {
	switch f := e.Fault; {
	case f != nil && f.Kind != history.FaultFailOver:
		return false, false, false
	case f != nil && f.Kept != nil:
		return true, *f.Kept, f.For > 0
	}
	return upgrade.Failover(e.Command)
}

func losesNothing(failover *history.Event) bool {
	_, kept, _ := readFailover(failover)
	return kept
}

func goesOn(failover *history.Event) bool {
	_, _, serves := readFailover(failover)
	return serves
}
