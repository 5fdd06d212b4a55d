package campaign

import (
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/explain/accepted"
)

// needsOf classifies a run by the worst fault that was injected into it. strikes counts the injections of each fault.
func needsOf(plan faults.Plan, strikes []int, lease time.Duration) string {
	needs := accepted.NeedsNoFault
	for i, f := range plan[:min(len(plan), len(strikes))] {
		switch {
		case strikes[i] == 0 || f.Kind.Has(faults.Schedules):
		case isSevere(f, lease):
			return accepted.NeedsSevereFault
		default:
			needs = accepted.NeedsFault
		}
	}
	return needs
}

// isSevere reports whether a fault can cost a living holder its lease.
func isSevere(f faults.Fault, lease time.Duration) bool {
	losesData := f.Empty || f.Kind == faults.FailOver || f.Kind == faults.RollBack
	return losesData || f.Kind.Has(faults.EndsLeases) || f.Kind.SetsClock() || max(f.For, f.By) >= lease
}
