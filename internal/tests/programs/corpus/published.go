package corpus

import (
	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/zklock"
)

// publishedQueue tests the published ZooKeeper lock as a user's lock, so that its defects are named by their causes
// and not by bug patterns. With "timeout-succeeds" it is the original, whose acquire succeeds when its wait ends.
var publishedQueue = &design{name: "published-queue", lock: func(bug string) picklock.Lock {
	return picklock.Lock{ZooKeeper: true, Renews: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		settings := impl.Settings{Name: m.Key(), Owner: m.Owner(), Lease: m.Lease()}
		if bug == "timeout-succeeds" {
			lock, err := zklock.NewFair(m.Environment(), settings) //nolint:staticcheck // its bugs are the subject
			return picklock.Of(lock), err
		}
		lock, err := zklock.NewRepaired(m.Environment(), settings) //nolint:staticcheck // the twin of that lock
		return picklock.Of(lock), err
	}}
}}
