package search

import (
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// upgradeTableRun reads a counterexample of the table that was saved with the verdict of a gate. That is "holds", or a
// violation that need not be its anomaly. It becomes a measurement that wants its overlap, or else any anomaly.
func (r *Replay) upgradeTableRun(format string) {
	s := r.Scenario
	namesItsCase := s.AsDeployed && strings.HasPrefix(s.About, "The case ")
	hasFirstTablesGrace := format == "2" && !s.AsDeployed && s.Grace == 12*s.Lease
	if !s.BlackBox || s.Unexcused || !namesItsCase && !hasFirstTablesGrace {
		return
	}
	s.Unexcused = true
	s.Text = s.YAML()
	if r.Holds || r.Wanted.Property != checker.MutualExclusion {
		r.Holds, r.Wanted = false, runner.Wanted{}
	}
}
