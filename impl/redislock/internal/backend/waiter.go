package backend

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// pollStep is the pause of a waiter that gets no message, for itself and each waiter ahead of it.
const pollStep = 5 * time.Millisecond

// await repeats attempts until the lock is granted or handed over, an error is permanent, or ctx ends.
func (b *Backend) await(ctx context.Context, name string) (_ *locker.Grant, result error) {
	c := b.newWaiter(name)
	defer func() { c.finish(result) }()
	if left, limited := c.runtime.TimeLeft(ctx); limited {
		c.lastTurn = c.runtime.Clock.Now().Add(c.cutoff(left))
	}
	var (
		failure          error
		failures, stalls int // in a row; a stall is an attempt that finds the queue as it was
		previous         position
		heard            int64 = -1 // the count of messages before a sleep that should have ended with one
	)
	for {
		grant, at, err := c.try(ctx)
		pause, subscribed := c.heartbeat, false
		switch {
		case err == nil:
			if heard == c.wakeups.messages.Load() {
				c.wakeups.disconnect() // no message announced this turn, so the connection may be dead
			}
			return grant, nil
		case ctx.Err() != nil:
			return nil, cmp.Or(failure, ctx.Err())
		case err == locker.ErrTaken:
			if stalls++; at.rank != previous.rank {
				stalls = 0
			}
			failure, failures, previous, subscribed = nil, 0, at, c.wakeups.connect() && !at.poll
			pause, c.failingSince = c.pause(at, stalls, subscribed), time.Time{}
			if at.wait > 0 { // the waiters ahead do not have the lock either
				err = refusalFor(at.wait)
			}
		case errors.Is(err, locker.ErrGracePeriod): // each attempt prolongs the claim's key or its place
			failure, failures, c.failingSince = nil, 0, time.Time{}
			pause = min(pause, cmp.Or(at.ttl, pause))
		case goredis.Permanent(err):
			return nil, err
		default:
			if failure, failures = err, failures+1; failures == 1 && !c.tooLate() {
				c.logRetry(err)
			}
			pause = min(pause, locker.Backoff(failures))
			c = c.afterFailure(err)
		}
		heard = c.wakeups.messages.Load()
		if c.sleep(ctx, pause) || !subscribed {
			heard = -1
		}
		if ctx.Err() != nil || c.runtime.Context.Err() != nil {
			return nil, err
		}
	}
}

// logRetry reports a refusal by default, since a server that is full or lacks a replica can go on refusing for good.
func (c *claim) logRetry(err error) {
	if goredis.ErrorReply(err) != "" || errors.Is(err, errUnreplicated) {
		c.runtime.WarnByDefault("lock acquire failed, retrying", "lock", c.name, "error", err)
	} else {
		c.runtime.Retrying(c.name, err)
	}
}

func (b *Backend) newWaiter(name string) *claim {
	c := b.newClaim(name)
	b.wakeups.add(c.id, &c.mailbox)
	return c
}

// afterFailure returns the claim for the next attempt. Each attempt prolongs a key that the claim has won, even if it
// cannot use that key, because a replica is missing or no reply arrives. So it passes the lock on after as long as a
// crashed waiter or holder would keep it, and a new claim queues at the end.
func (c *claim) afterFailure(err error) *claim {
	if c.failingSince.IsZero() {
		c.failingSince = c.runtime.Clock.Now()
	}
	limit := max(c.Lease, c.timeout)
	if errors.Is(err, errUnreplicated) {
		limit = (placeHeartbeats - 1) * c.heartbeat // the first WAIT has taken one
	}
	if !c.inDoubt.Load() || c.runtime.Clock.Since(c.failingSince) < limit {
		return c
	}
	c.finish(err)
	next := c.newWaiter(c.name)
	next.lastTurn = c.lastTurn
	return next
}

// try takes the lock if it has been handed over, and otherwise asks for it.
func (c *claim) try(ctx context.Context) (*locker.Grant, position, error) {
	if h := c.mailbox.handoff.Swap(nil); h != nil && c.usable(c, *h) {
		// A step of the server's clock can have stretched the TTL beyond the lease, to which a renewal would cut it.
		grant, err := c.accept(ctx, h.token, min(h.ttl, placeHeartbeats*c.heartbeat))
		return grant, position{}, err
	}
	return c.attempt(ctx, true)
}

// placeTTL is how long an attempt that is sent now keeps the place.
func (c *claim) placeTTL() time.Duration {
	place := placeHeartbeats * c.heartbeat
	if c.lastTurn.IsZero() {
		return place
	}
	return max(min(place, c.runtime.Clock.Until(c.lastTurn)), time.Millisecond)
}

func (c *claim) tooLate() bool { return !c.lastTurn.IsZero() && c.runtime.Clock.Until(c.lastTurn) <= 0 }

// canUse reports whether a handoff makes the claim a holder without a further request.
//
// A message can be delayed for any time, so the key's TTL cannot be counted from its arrival. But it names the attempt
// whose offer the release has read, and so the key was written after that attempt was sent. If the claim has made a
// later attempt, the key may have expired before that one. The hold must also last long enough to be renewed, which it
// does if the waiter has kept its heartbeat and the link is fast. Otherwise the next attempt takes the key with a whole
// lease.
func (c *claim) canUse(h handoff) bool {
	return h.attempt == c.attempts && c.runtime.Until(c.deadline(c.sent, h.ttl)) >= c.heartbeat*3/4+2*c.took
}

// sleep reports whether a message has ended the pause.
func (c *claim) sleep(ctx context.Context, pause time.Duration) (woken bool) {
	r := c.runtime
	woken = r.Await(ctx, c.mailbox.signal, pause)
	if !c.tooLate() {
		return woken
	}
	// The place is gone, and another attempt would queue at the end. Only a handoff that is on its way can still help.
	// The limit is for a context that outlives its deadline.
	left, _ := r.TimeLeft(ctx)
	for ctx.Err() == nil && c.mailbox.handoff.Load() == nil && r.Await(ctx, c.mailbox.signal, left+c.heartbeat) {
		woken = true
	}
	c.lastTurn = time.Time{}
	return woken
}

// waiterCutoff returns for how long a caller with the given time left keeps its place.
//
// Under overload the oldest waiter is always about to give up. If it got the lock, it would have to pass it on unused,
// and so would the next one. So its place ends two slow round trips before its timeout.
func (b *Backend) waiterCutoff(left time.Duration) time.Duration {
	return left - min(2*time.Duration(b.roundTrip.Load())+goredis.ExpiryPrecision, left/4)
}

// noteRoundTrip follows the slowest recent requests, since the late handoffs are those that are wasted. The limit keeps
// an outage from counting for much.
func (b *Backend) noteRoundTrip(took time.Duration) {
	slow := b.roundTrip.Load()
	b.roundTrip.Store(max(slow-slow/128, int64(min(took, b.heartbeat/8))))
}

// waiterPause is how long a refused waiter sleeps if nothing wakes it.
func (b *Backend) waiterPause(at position, stalls int, subscribed bool) time.Duration {
	pause := b.heartbeat
	if !subscribed {
		pause = min(pause, pollStep*time.Duration(1+at.rank+int64(stalls)))
	}
	if at.ttl >= 0 {
		pause = min(pause, at.ttl+time.Millisecond) // an expiry publishes nothing
	}
	return pause
}
