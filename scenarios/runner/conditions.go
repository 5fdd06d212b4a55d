package runner

import (
	"context"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

type (
	scenarioKey struct{}
	rulesKey    struct{}
)

// machineContext ends with the client's machine, and carries the scenario's client settings to RedisOptions.
func (c *client) machineContext() context.Context {
	ctx := context.WithValue(c.process.Context(), scenarioKey{}, c.run.scenario)
	return declared.WithStandIn(context.WithValue(ctx, rulesKey{}, &c.run.rules), standIn{c})
}

// retryBackoff replaces go-redis's random backoff, whose generator is shared by the whole process.
const retryBackoff = 15 * time.Millisecond

// applyScenario sets the client options that the machine's scenario asks for.
func applyScenario(machine context.Context, o *goredis.Options) *goredis.Options {
	s, ok := machine.Value(scenarioKey{}).(*scenarios.Scenario)
	if !ok {
		return o
	}
	if machine.Value(rulesKey{}).(*rules).clientDefaults { // zero selects the default of the user's version of go-redis
		o.Protocol, o.MaxRetries, o.DialerRetries, o.ReadTimeout, o.WriteTimeout, o.DialTimeout = 0, 0, 0, 0, 0, 0
		o.PipelinePoolSize, o.MinRetryBackoff, o.MaxRetryBackoff = 0, retryBackoff, retryBackoff
	}
	if s.Pool > 0 && sim.Instrumented() { // see poolSize
		o.PoolSize = s.Pool
	}
	if s.Retries > 0 {
		o.MaxRetries = s.Retries
	}
	return o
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
