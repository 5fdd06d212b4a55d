package backend

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/lease"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// Config has the options of a Locker.
type Config struct {
	Lease    time.Duration
	Grace    time.Duration // 0 for none; see ledger.go
	Replicas int
	Prefix   string
	Process  string // the holder's name for Inspect
	// NoRecoveryWait turns off recovery.go. So does a grace period, which covers the same events.
	NoRecoveryWait bool
	// Pool is the client whose connections the Locker shares with the application. The catalogue has none, because the
	// simulator's direct transport has no pool and no pipelines.
	Pool redis.UniversalClient
}

// Backend implements locker.Backend.
type Backend struct {
	Config
	runtime   *locker.Runtime
	redis     impl.Redis
	lockKey   func(name string) string
	scripts   queueScripts
	wakeups   *wakeups
	renewals  *renewals
	admission admission
	leftovers *leftovers
	servers   knownServers
	grace

	id        string
	signature string    // ends the ID of each call
	random    io.Reader // for the IDs of calls
	serial    atomic.Int64
	roundTrip atomic.Int64 // a slowly decaying maximum, in nanoseconds

	loggedWait atomic.Pointer[time.Time] // when the latest recovery wait that was logged ends

	cleanups, doubtfulCleanups atomic.Int64 // in progress; see cleanup.go

	heartbeat time.Duration
	timeout   time.Duration // of a request, whatever the client's options are

	// Arguments of the scripts, converted once.
	leaseArg, retentionArg, offerArg, prefixArg any

	steps
}

// steps are decisions of the protocol that tests replace, one at a time, to show that each is needed.
type steps struct {
	deadline func(sent time.Time, ttl time.Duration) time.Time
	confirm  func(c *claim, ctx context.Context, token int64, replicas int) error
	cleanUp  func(c *claim)
	pause    func(at position, stalls int, subscribed bool) time.Duration
	cutoff   func(left time.Duration) time.Duration
	usable   func(c *claim, h handoff) bool
}

// placeHeartbeats is for how many heartbeats a silent waiter keeps its place.
const placeHeartbeats = 3

// New returns a Backend on the Redis and Random of env. lockKey gives the key of a name.
func New(r *locker.Runtime, env impl.Environment, c Config, lockKey func(string) string) (*Backend, error) {
	c.Lease = c.Lease.Truncate(time.Millisecond)
	if Validity(c.Lease) <= c.Lease/2 {
		return nil, fmt.Errorf("a lease of %v leaves no time to renew it; take a longer one", c.Lease)
	}
	id, err := lease.NewID(env.Random)
	if err != nil {
		return nil, err
	}
	b := &Backend{
		Config: c, runtime: r, redis: env.Redis, lockKey: lockKey, id: id, random: env.Random,
		leftovers: &leftovers{clock: r.Clock, byName: map[string]map[string]*claim{}},
		scripts:   newQueueScripts(), heartbeat: min(c.Lease/3, time.Second), timeout: max(c.Lease/3, 2*time.Second),
	}
	if c.Process != "" {
		b.signature = "@" + strings.ReplaceAll(c.Process, " ", "_")
	}
	b.leaseArg, b.retentionArg = goredis.Millis(c.Lease), goredis.Millis(max(2*c.Lease, time.Minute))
	b.offerArg, b.prefixArg = goredis.Millis(placeHeartbeats*b.heartbeat), c.Prefix
	b.steps = steps{
		deadline: keyDeadline, confirm: (*claim).confirmOnReplicas, cleanUp: (*claim).withdraw, pause: b.waiterPause,
		cutoff: b.waiterCutoff, usable: (*claim).canUse,
	}
	if c.Grace > 0 {
		b.useLedger()
	}
	b.servers.lease = goredis.Millis(c.Lease)
	b.servers.text = b.servers.lease
	if c.NoRecoveryWait || c.Grace > 0 {
		b.servers.stopIdentifying(false)
	}
	b.admission.client = c.Pool
	b.wakeups = newWakeups(r, c.Prefix+id)
	if _, subscribes := env.Redis.(impl.RedisSubscriber); subscribes {
		b.wakeups.subscribe = b.subscribe
	}
	if b.renewals, err = newRenewals(b); err != nil {
		return nil, err
	}
	return b, nil
}

// Validity is the part of a TTL that a holder relies on. The rest allows for clock drift, a late timer, and the time
// that the work needs to stop.
func Validity(ttl time.Duration) time.Duration { return ttl - ttl/20 - goredis.ExpiryPrecision }

// keyDeadline returns until when a key is certain to last that got its TTL after the time sent.
func keyDeadline(sent time.Time, ttl time.Duration) time.Time { return sent.Add(Validity(ttl)) }

// Acquire implements locker.Backend.
func (b *Backend) Acquire(ctx context.Context, name string, wait bool) (*locker.Grant, error) {
	if wait {
		return b.await(ctx, name)
	}
	c := b.newClaim(name)
	grant, err := c.attemptPastLeftovers(ctx)
	c.finish(err)
	return grant, err
}

// Close implements locker.Backend.
func (b *Backend) Close() error {
	b.wakeups.disconnect()
	// The application may keep the closed Locker, so drop the cleanups that Close cut short.
	b.leftovers.close()
	b.wakeups.removeAll()
	return nil
}
