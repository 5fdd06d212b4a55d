package history

import "github.com/picklock-dev/picklock/internal/base/upgrade"

// typeFailovers completes the failovers that a file describes only in their text.
func (h *History) typeFailovers() {
	for i := range h.Events {
		e := &h.Events[i]
		if e.F != FaultApplied || e.Fault != nil && (e.Fault.Kind != FaultFailOver || e.Fault.Kept != nil) {
			continue
		}
		is, kept, goesOn := upgrade.Failover(e.Command)
		if is && e.Fault == nil {
			e.Fault = &Fault{Kind: FaultFailOver, For: goesOn}
		}
		if is {
			e.Fault.Kept = &kept
		}
	}
}
