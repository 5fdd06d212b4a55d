package runner

import (
	"math"

	"github.com/picklock-dev/picklock/sim"
)

// debuggable returns the body of the run. For a debugger it also turns the watchdog off and adds the breakpoint.
func (r *run) debuggable(config *sim.Config) func(*sim.World) {
	if r.setup.BreakAt == nil {
		return r.play
	}
	config.Patience = math.MaxInt64
	return func(w *sim.World) {
		w.Observe(*r.setup.BreakAt, breakpoint)
		r.play(w)
	}
}

// breakpoint runs just before the instant that a debugger was asked to stop at.
//
//go:noinline
func breakpoint() {}
