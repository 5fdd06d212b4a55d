package runner

import (
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// StepStart says when a thread began a step of its program.
type StepStart struct {
	Thread  string // the program's name, such as c1/2
	Process int    // as in the history
	// Step is the position in the program. The number of its steps stands for the end of a round.
	Step int
	At   time.Duration
}

// noteStep records the start of a step in a fully traced run.
func (c *client) noteStep(step int) {
	if c.run.setup.Trace == sim.Full {
		c.started = append(c.started, StepStart{c.name, c.number, step, c.run.world.Now()})
	}
}

func (r *run) stepStarts() (all []StepStart) {
	for _, c := range r.recorder.threads {
		all = append(all, c.started...)
	}
	return all
}
