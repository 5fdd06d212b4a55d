package scenarios

import "github.com/picklock-dev/picklock/impl"

// Measured returns a copy of the scenario as a measurement runs it.
func (s *Scenario) Measured() *Scenario {
	measured := *s
	measured.Unexcused, measured.DefaultZooKeeper = true, true
	return &measured
}

// HasTableResults reports whether a run has the five results of the table of "picklock compare" as its verdicts. Jobs
// and leader loops have their own properties.
func (s *Scenario) HasTableResults(g impl.Guarantees) bool {
	return s.Unexcused && !g.IsJob() && !g.IsLoop()
}
