package redislock

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/lease"
)

// queueBackend is the protocol of the Locker. A waiter joins a queue on the server, and asks again when a release wakes
// it. Messages can be lost and waiters can crash, so it also asks at each heartbeat, which keeps its place.
type queueBackend struct {
	config
	runtime *locker.Runtime
	redis   impl.Redis
	lockKey func(name string) string
	scripts queueScripts
	wakeups *wakeups
	off     func(ablation string) bool

	id       string
	serial   atomic.Int64
	cleanups atomic.Int64 // in progress

	validity  time.Duration // of a grant or renewal, from when its request was sent
	heartbeat time.Duration
	timeout   time.Duration // of a request, whatever the client's options are
	retention time.Duration // TTL of all keys but the lock key
}

const (
	// placeHeartbeats is for how many heartbeats a silent waiter keeps its place.
	placeHeartbeats = 3
	// pollStep is the pause of a waiter without a subscription, for itself and each waiter ahead of it.
	pollStep = 5 * time.Millisecond
	// maxCleanups bounds the retries that pile up when calls keep failing during an outage.
	maxCleanups = 1000
)

var errKeyGone = errors.New("its key on Redis is gone or has another owner")

func newQueueLocker(
	env impl.Environment, c config, lockKey func(string) string, ablations []string,
) (*locker.Locker, error) {
	c.lease = c.lease.Truncate(time.Millisecond)
	b := &queueBackend{
		config: c, redis: env.Redis, lockKey: lockKey,
		validity:  c.lease - c.lease/20 - expiryPrecision, // for clock drift, a late timer, and the work to stop
		heartbeat: min(c.lease/3, time.Second),
		timeout:   max(c.lease/3, 2*time.Second),
		retention: max(2*c.lease, time.Minute),
	}
	if b.validity <= c.lease/2 {
		return nil, fmt.Errorf("a lease of %v leaves no time to renew it; take a longer one", c.lease)
	}
	if client, ok := env.Redis.(replicator); c.replicas > 0 && !(ok && client.canWait()) {
		return nil, errors.New("waiting for replicas needs a *redis.Client or a *redis.ClusterClient")
	}
	var err error
	if b.id, err = lease.NewID(env.Random); err != nil {
		return nil, err
	}
	b.runtime = locker.NewRuntime(env, locker.Options{})
	b.off = func(name string) bool { return slices.Contains(ablations, name) }
	b.scripts = composeQueue(b.off)
	b.wakeups = newWakeups(b.runtime, env.Redis, c.prefix+b.id)
	if b.off(noDriftAllowance) {
		b.validity = c.lease
	}
	return locker.New("redislock", b.runtime, b), nil
}

func (b *queueBackend) Close() error {
	b.wakeups.disconnect()
	return nil
}

// claim is one call of Acquire, and the hold that it may lead to.
type claim struct {
	*queueBackend
	id   string
	keys []string
}

// position is what a refused attempt has learned; see queueAcquire.
type position struct {
	ttl  time.Duration
	rank int64
}

func (b *queueBackend) Acquire(ctx context.Context, name string, wait bool) (grant *locker.Grant, err error) {
	c := claim{b, b.id + strconv.FormatInt(b.serial.Add(1), 36), queueKeys(b.lockKey(name))}
	if wait {
		grant, err = c.await(ctx)
	} else if grant, _, err = c.attempt(ctx, 0); err == ErrTaken {
		return nil, err
	}
	if err != nil && !b.off(noCleanup) {
		c.cleanUp()
	}
	return grant, err
}

// await repeats attempts until one is granted, an error is permanent, or ctx ends.
func (c claim) await(ctx context.Context) (*locker.Grant, error) {
	wake := c.wakeups.add(c.id)
	defer c.wakeups.remove(c.id)
	var (
		failure          error
		failures, stalls int // in a row; a stall is an attempt that finds the queue as it was
		previous         position
		unwoken          bool
	)
	for {
		grant, at, err := c.attempt(ctx, placeHeartbeats*c.heartbeat)
		pause, subscribed := c.heartbeat, false
		switch {
		case err == nil:
			if unwoken && len(wake) == 0 {
				c.wakeups.disconnect() // no message announced this turn, so the connection may be dead
			}
			return grant, nil
		case ctx.Err() != nil:
			return nil, cmp.Or(failure, ctx.Err())
		case err == ErrTaken:
			if stalls++; at.rank != previous.rank {
				stalls = 0
			}
			failure, failures, previous, subscribed = nil, 0, at, c.wakeups.connect()
			pause = c.pause(at, stalls, subscribed)
		case permanent(err):
			return nil, err
		default:
			failure, failures = err, failures+1
			pause = min(pause, locker.Backoff(failures))
		}
		unwoken = !c.runtime.Await(ctx, wake, pause) && subscribed
		if ctx.Err() != nil || c.runtime.Context.Err() != nil {
			return nil, err
		}
	}
}

// pause is how long a refused waiter sleeps if nothing wakes it.
func (c claim) pause(at position, stalls int, subscribed bool) time.Duration {
	pause := c.heartbeat
	if !subscribed {
		pause = min(pause, pollStep*time.Duration(1+at.rank+int64(stalls)))
	} else if c.off(noFallbackTimer) {
		return forEver
	}
	if at.ttl >= 0 {
		pause = min(pause, at.ttl+time.Millisecond) // an expiry publishes nothing
	}
	return pause
}

// attempt runs the acquire script once. A refusal is ErrTaken.
func (c claim) attempt(ctx context.Context, place time.Duration) (*locker.Grant, position, error) {
	sent := c.runtime.Clock.Now()
	reply, err := c.call(ctx, func(ctx context.Context) ([]int64, error) {
		reply, err := c.scripts.acquire.numbers(ctx, c.redis, 3, c.keys, c.id, millis(c.retention), millis(c.lease),
			millis(place))
		if err == nil && reply[0] != 0 && c.replicas > 0 && !c.off(grantNotReplicated) {
			// Replication keeps the order of writes, so a replica that has this renewal has the grant and its token.
			err = c.renew(ctx, reply[0], c.replicas)
		}
		return reply, err
	})
	if err != nil {
		return nil, position{}, err
	}
	if reply[0] == 0 {
		return nil, position{time.Duration(reply[1]) * time.Millisecond, reply[2]}, ErrTaken
	}
	return c.hold(reply[0], sent), position{}, nil
}

// call bounds a request. Cancelling its context keeps the client from resending one that was abandoned.
func (c claim) call(ctx context.Context, request func(context.Context) ([]int64, error)) ([]int64, error) {
	sending, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	return locker.Call(ctx, c.runtime, c.timeout, func() ([]int64, error) { return request(sending) }, nil)
}

func (c claim) deadline(sent time.Time) time.Time {
	if c.off(noValidityCheck) {
		sent = c.runtime.Clock.Now()
	}
	return sent.Add(c.validity)
}

// hold starts to renew a grant whose request was sent at the given time.
func (c claim) hold(token int64, sent time.Time) (grant *locker.Grant) {
	clock, replicas := c.runtime.Clock, c.replicas
	if c.off(renewalNotReplicated) {
		replicas = 0
	}
	renewal := &renewal{clock: clock, lease: c.lease, once: c.off(renewalNotRetried)}
	again := false
	grant = c.runtime.NewGrant(token, c.deadline(sent), func(ctx context.Context) (bool, error) {
		renewal.stop()
		gone, err := c.release(ctx, again)
		again = true
		left := clock.Until(grant.Deadline())
		if gone && left > 0 { // later, the key may have expired after the work was done
			return false, locker.Lost(errKeyGone)
		}
		// An unanswered renewal can have extended the key by a lease beyond the deadline.
		return err != nil && left > -c.lease && !errors.Is(err, redis.ErrClosed), err
	})
	renewal.start(sent, func() bool { return grant.Context().Err() == nil }, func(sent time.Time) bool {
		switch err := c.renew(grant.Context(), token, replicas); err {
		case nil:
			return grant.Extend(c.deadline(sent))
		case errKeyGone:
			grant.Lose(err)
		default:
			grant.RenewalFailed(err)
		}
		return false
	})
	return grant
}

// renew extends the lock key. It compares the token too: a late copy of the acquire can win the lock again for the same
// ID after a rival has had it.
func (c claim) renew(ctx context.Context, token int64, replicas int) error {
	server := c.redis
	if replicas > 0 {
		server = server.(replicator).waiting(c.keys[0], replicas, c.heartbeat)
	}
	reply, err := c.scripts.renew.numbers(ctx, server, 1, c.keys[:1], c.id+" "+strconv.FormatInt(token, 10),
		millis(c.lease))
	if err == nil && reply[0] == 0 {
		return errKeyGone
	}
	return err
}

// release reports whether the lock was certainly gone before. A request that is sent again may find neither the key
// nor, on a busy lock, the tombstone of its first execution.
func (c claim) release(ctx context.Context, again bool) (gone bool, err error) {
	server := &resendWatcher{client: c.redis, resent: again}
	reply, err := c.call(ctx, func(ctx context.Context) ([]int64, error) {
		return c.scripts.release.numbers(ctx, server, 2, c.keys, c.id, millis(c.retention), c.prefix)
	})
	return err == nil && reply[0] == 0 && (reply[1] == 0 || !server.resent), err
}

// cleanUp removes the place or the grant of a failed call, in the background, until those have expired anyway.
func (c claim) cleanUp() {
	began, crowded := c.runtime.Clock.Now(), c.cleanups.Add(1) > maxCleanups
	c.runtime.Retry(func(ctx context.Context) bool {
		_, err := c.release(ctx, false)
		done := err == nil || crowded || permanent(err) || c.runtime.Clock.Since(began) > c.lease
		if done {
			c.cleanups.Add(-1)
		}
		return done
	})
}
