package scenarios

import (
	"errors"
	"time"
)

// shortestSession is four ticks of one millisecond, the resolution of ZooKeeper's timeouts.
const shortestSession = 4 * time.Millisecond

// SessionTimeout is the session timeout that ZooKeeper grants to a client that requests the lease.
func (s *Scenario) SessionTimeout() time.Duration {
	if s.MaxSessionTimeout == 0 {
		return s.Lease
	}
	return min(s.Lease, max(s.MaxSessionTimeout.Truncate(time.Millisecond), shortestSession))
}

var maxSessionTimeoutKey = span("max-session-timeout",
	func(s *Scenario) *time.Duration { return &s.MaxSessionTimeout },
	func(*Scenario) time.Duration { return 0 },
).and(func(s *Scenario) error {
	if s.MaxSessionTimeout != 0 && s.Server != ZooKeeperMachine {
		return errors.New(`max-session-timeout: only ZooKeeper has sessions; add "server: zookeeper" or remove the key`)
	}
	return nil
})
