package runner

import (
	"net"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/internal/base/zkreplies"
)

// replyTimeout does in a run what the dialer of zklock.WatchTimeout does about watch events in production.
type replyTimeout struct{ isEnabled atomic.Bool }

var _ zkreplies.Enabler = orderedZooKeeper{}

// EnableReplyTimeout also applies to the open connection, because a machine connects before it makes its lock.
func (t *replyTimeout) EnableReplyTimeout() { t.isEnabled.Store(true) }

func (t *replyTimeout) wrap(c *client, conn net.Conn) net.Conn {
	r := c.run
	return &zkreplies.Conn{
		Conn: conn,
		// Reading the wall clock would draw from its jitter, and so change the run.
		Now: func() time.Time { return time.Time{}.Add(c.node.Monotonic()) },
		Timeout: func() time.Duration {
			if !t.isEnabled.Load() {
				return 0
			}
			return r.scenario.SessionTimeout()
		},
	}
}
