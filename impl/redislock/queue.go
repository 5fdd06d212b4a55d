package redislock

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/lease"
)

// queueBackend is the protocol of the Locker. A waiter joins a queue on the server, and a release hands the lock to the
// first one in a published message. Messages can be lost and waiters can crash, so a waiter also asks at each
// heartbeat, which keeps its place.
//
// Mutual exclusion rests on one rule. A deadline is counted from the sending of a request that the server executed no
// later than it set the key's TTL, and is shorter than that TTL.
type queueBackend struct {
	config
	runtime   *locker.Runtime
	redis     impl.Redis
	prompt    func() impl.Redis // the same client with a read timeout of at most timeout; nil if there is none
	lockKey   func(name string) string
	scripts   queueScripts
	wakeups   *wakeups
	renewals  *renewals
	admission admission

	id        string
	signature string // ends the ID of each call
	serial    atomic.Int64
	cleanups  atomic.Int64 // in progress
	roundTrip atomic.Int64 // a slowly decaying maximum, in nanoseconds

	heartbeat time.Duration
	timeout   time.Duration // of a request, whatever the client's options are

	// Arguments of the scripts, converted once.
	leaseArg, retentionArg, offerArg, prefixArg any

	steps
}

// steps are decisions of the protocol that tests replace, one at a time, to show that each is needed.
type steps struct {
	deadline       func(sent time.Time, ttl time.Duration) time.Time
	confirm        func(ctx context.Context, c *claim, token int64) error
	cleanUp        func(c *claim)
	pause          func(at position, stalls int, subscribed bool) time.Duration
	cutoff         func(left time.Duration) time.Duration
	usable         func(c *claim, h handoff) bool
	retryRenewalIn func(left time.Duration) time.Duration
}

// placeHeartbeats is for how many heartbeats a silent waiter keeps its place.
const placeHeartbeats = 3

func newQueueBackend(env impl.Environment, c config, lockKey func(string) string) (*queueBackend, error) {
	c.lease = c.lease.Truncate(time.Millisecond)
	if validity(c.lease) <= c.lease/2 {
		return nil, fmt.Errorf("a lease of %v leaves no time to renew it; take a longer one", c.lease)
	}
	id, err := lease.NewID(env.Random)
	if err != nil {
		return nil, err
	}
	b := &queueBackend{
		config: c, runtime: locker.NewRuntime(env, c.shared), redis: env.Redis, lockKey: lockKey, id: id,
		scripts: newQueueScripts(), heartbeat: min(c.lease/3, time.Second), timeout: max(c.lease/3, 2*time.Second),
	}
	if c.process != "" {
		b.signature = "@" + strings.ReplaceAll(c.process, " ", "_")
	}
	b.leaseArg, b.retentionArg = millis(c.lease), millis(max(2*c.lease, time.Minute))
	b.offerArg, b.prefixArg = millis(placeHeartbeats*b.heartbeat), c.prefix
	b.steps = steps{
		deadline: keyDeadline, confirm: confirmOnReplicas, cleanUp: (*claim).withdraw, pause: b.waiterPause,
		cutoff: b.waiterCutoff, usable: (*claim).canUse, retryRenewalIn: b.renewalRetryPause,
	}
	b.wakeups = newWakeups(b.runtime, env.Redis, c.prefix+id)
	if b.renewals, err = newRenewals(b); err != nil {
		return nil, err
	}
	return b, nil
}

// validity is the part of a TTL that a holder relies on. The rest allows for clock drift, a late timer, and the time
// that the work needs to stop.
func validity(ttl time.Duration) time.Duration { return ttl - ttl/20 - expiryPrecision }

// keyDeadline returns until when a key is certain to last that got its TTL after the time sent.
func keyDeadline(sent time.Time, ttl time.Duration) time.Time { return sent.Add(validity(ttl)) }

func (b *queueBackend) Acquire(ctx context.Context, name string, wait bool) (grant *locker.Grant, err error) {
	c := b.newClaim(name)
	if wait {
		c.wakeups.add(c.id, &c.mailbox)
		grant, err = c.await(ctx)
	} else {
		grant, _, err = c.attempt(ctx, false)
	}
	if err != nil && (c.queued || c.inDoubt.Load()) {
		b.cleanUp(c)
	} else {
		c.wakeups.remove(c.id)
	}
	return grant, err
}

func (b *queueBackend) Close() error {
	b.wakeups.disconnect()
	return nil
}

func (b *queueBackend) inspect(ctx context.Context, name string) (Status, error) {
	keys := queueKeys(b.lockKey(name))
	reply, err := call(ctx, b, func(ctx context.Context) (any, error) {
		return b.scripts.inspect.run(ctx, b.redis, keys[:3])
	}, nil)
	if err != nil {
		return Status{}, err
	}
	fields, _ := reply.([]any)
	if len(fields) != 2 {
		return Status{}, fmt.Errorf("unexpected reply to %s: %v", b.scripts.inspect.name, reply)
	}
	value, _ := fields[0].(string)
	waiters, _ := fields[1].(int64)
	id, token, _ := strings.Cut(value, " ")
	status := Status{Held: value != "", Waiters: int(waiters)}
	_, status.Holder, _ = strings.Cut(id, "@")
	status.Token, _ = strconv.ParseInt(token, 10, 64) // 0 for a free lock
	return status, nil
}
