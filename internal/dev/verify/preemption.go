package verify

import "github.com/picklock-dev/picklock/checker/history"

// wasPreempted compares a stall with the injector's own record of it. That is missing if the run ended in the same
// instant, as after a panic of the other thread.
func (c claim) wasPreempted() bool {
	s := c.Stall
	if e := c.other; e != nil && (max(e.Time, e.Arrived) < s.From || e.Time > s.To) || !c.log.PassesWithoutStalls {
		return false
	}
	if c.Event == nil {
		return c.event(func(e *history.Event) bool { return e.Time > s.From }) == nil
	}
	return c.Event.Fault.Kind == history.FaultStall && c.Event.Node == s.Machine && c.Event.Time+c.Event.Fault.For == s.To
}
