package runner

import (
	"github.com/picklock-dev/picklock/sim"
)

// noteStep records the start of a step in a fully traced run.
func (c *client) noteStep(step int) {
	if c.run.setup.Trace == sim.Full {
		c.started = append(c.started, StepStart{Thread: c.name, Process: c.number, Step: step, At: c.run.world.Now()})
	}
}

func (r *run) stepStarts() (all []StepStart) {
	for _, c := range r.recorder.threads {
		all = append(all, c.started...)
	}
	return all
}
