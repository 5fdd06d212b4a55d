package search

import (
	"strings"

	"github.com/picklock-dev/picklock/scenarios/runner"
)

// upgradeTableRun reads a counterexample of the table that was saved with the verdict of a gate. If a gate found no
// violation in it, the file says "holds" and does not name its anomaly. It becomes a measurement that wants any.
func (r *Replay) upgradeTableRun(format string) {
	s := r.Scenario
	namesItsCase := s.AsDeployed && strings.HasPrefix(s.About, "The case ")
	hasFirstTablesGrace := format == "2" && !s.AsDeployed && s.Grace == 12*s.Lease
	if !r.Holds || !s.BlackBox || s.Unexcused || !namesItsCase && !hasFirstTablesGrace {
		return
	}
	s.Unexcused = true
	s.Text = s.YAML()
	r.Holds, r.Wanted = false, runner.Wanted{}
}
