package scenarios

import "github.com/picklock-dev/picklock/impl"

// MeasuredTiming is the Timing that sweep, envelope and compare give a scenario file:
//   - TCP backs off and keeps connections alive as on Linux.
//   - ZooKeeper has its usual sync limit, renews sessions and resumes as a real one does, and the seed draws the phase
//     of its tick.
//   - The run goes on until a client that still waits can be called stuck.
const MeasuredTiming = 1

// Measured returns a copy of the scenario as a measurement runs it.
func (s *Scenario) Measured() *Scenario {
	measured := *s
	measured.Unexcused, measured.Timing = true, MeasuredTiming
	return &measured
}

// HasTableResults reports whether a run has the five results of the table of "picklock compare" as its verdicts. Jobs
// and leader loops have their own properties.
func (s *Scenario) HasTableResults(g impl.Guarantees) bool {
	return s.Unexcused && !g.IsJob() && !g.IsLoop()
}
