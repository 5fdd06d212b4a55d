package campaign

import (
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// oversleepOf is how a seed oversleeps, by the fields of its row.
func oversleepOf(s *scenarios.Scenario, seed uint64, allowed, brief bool) runner.Oversleep {
	if !allowed {
		return runner.Oversleep{}
	}
	o := runner.OversleepOf(s, seed)
	o.Brief = brief
	return o
}
