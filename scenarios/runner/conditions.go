package runner

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios/redisclient"
)

// machineContext ends with the client's machine, and carries the scenario's settings for its Redis clients.
func (c *client) machineContext() context.Context {
	return declared.WithStandIn(redisclient.WithSettings(c.process.Context(), c.redisSettings()), standIn{c})
}

func (c *client) redisSettings() redisclient.Settings {
	s := c.run.scenario
	return redisclient.Settings{
		Defaults: c.run.rules.clientDefaults, Pool: s.Pool, Retries: s.Retries, IdleConnections: s.IdleConnections,
	}
}

// awaitHandle gives a thread the handle of its machine's first thread, whose New may take time.
func (c *client) awaitHandle(first *client) error {
	// ranked: a machine that has ended runs no further step
	select {
	case <-first.constructed:
		c.lock = first.lock
	case <-c.process.Context().Done():
	}
	return nil
}

// ownLeasePart leaves the other half of a built-in lease to the calls around a critical section.
const ownLeasePart = 2

// withinOwnLease shortens a critical section for a lock with a built-in lease, where clients have different ones: the
// section was sized for a lease that this lock never asked for.
func (c *client) withinOwnLease(span time.Duration) time.Duration {
	if fixed, s := c.fixedLease(), c.run.scenario; len(s.Differ) > 0 && fixed > 0 && fixed < s.Lease {
		return min(span, fixed/ownLeasePart)
	}
	return span
}
