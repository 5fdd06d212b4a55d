package trial

import (
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
)

// LacksResends reports whether picklock's Redis client meets the faults of a scenario without the retries that it has
// in the table. After a lost message, the two can then disagree.
func LacksResends(s *scenarios.Scenario, lock impl.Entry) bool {
	hasFaults := len(s.Alone(lock.Name).Faults)+len(s.Swarm)+len(s.Targets) > 0
	resends := s.AsDeployed || s.Production || s.Retries > 0
	return s.Server == scenarios.RedisMachine && !lock.Guest && hasFaults && !resends
}
