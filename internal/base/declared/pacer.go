package declared

import (
	"context"
	"time"
)

// Pacer is a StandIn that can lengthen the pause before a refused acquire is repeated.
type Pacer interface {
	// PauseAfterRefusal is given the previous pause, and how long the refusal took.
	PauseAfterRefusal(previous, took time.Duration) (pause time.Duration, longer bool)
	// Elapsed is the simulated time. Reading the machine's clock instead could draw a random number.
	Elapsed() time.Duration
}

// PacerOf returns that of a machine. Outside a simulation, it lengthens no pause.
func PacerOf(machine context.Context) Pacer {
	if pacer, is := StandInOf(machine).(Pacer); is {
		return pacer
	}
	return noPacer{}
}

type noPacer struct{}

func (noPacer) PauseAfterRefusal(_, _ time.Duration) (time.Duration, bool) { return 0, false }

func (noPacer) Elapsed() time.Duration { return 0 }
