package picklock

import "time"

// SessionTimeout is the session timeout that ZooKeeper grants to a client that requests Lease. It can be shorter than
// Lease, so a lock must derive its deadline from it. In production, zklock.WatchTimeout reads it from go-zookeeper's
// handshake. It is zero for a lock on Redis.
func (m *Machine) SessionTimeout() time.Duration {
	if m.env.SessionTimeout == nil {
		return 0
	}
	return m.env.SessionTimeout()
}
