package backend

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// poolShare limits one kind of request to a part of the client's pool for each server.
type poolShare struct {
	mutex sync.Mutex               // never held across a wait
	slots map[string]chan struct{} // by address
}

// of returns a channel that has an element for each request in progress. It has room for PoolSize/part.
func (s *poolShare) of(server *redis.Options, part int) chan struct{} {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.slots == nil {
		s.slots = map[string]chan struct{}{}
	}
	if s.slots[server.Addr] == nil {
		s.slots[server.Addr] = make(chan struct{}, max(server.PoolSize/part, 1))
	}
	return s.slots[server.Addr]
}

// admission keeps the requests of waiters from filling the pool. Otherwise a crowd of them would delay the
// application's commands, and the release that they are all waiting for.
type admission struct {
	client   goredis.Doer // nil admits everything
	attempts poolShare    // half of the pool
	cleanups poolShare    // a quarter, for those that may free a lock and so must not wait behind attempts
	answered atomic.Bool  // from then on, a ClusterClient finds a node without a request
}

var errBacklog = errors.New("too many calls are waiting for a connection to Redis")

// slotsFor returns nil if there is no limit.
func (a *admission) slotsFor(ctx context.Context, key string, share *poolShare, part int) chan struct{} {
	switch client := a.client.(type) {
	case goredis.Single:
		return share.of(client.Options(), part)
	case goredis.Cluster:
		if !a.answered.Load() {
			return nil
		}
		if node, err := client.MasterForKey(ctx, key); err == nil {
			return share.of(node.Options(), part)
		}
	}
	return nil
}

// slot is the right to send one request. The zero value needs no release, but allows it.
type slot struct {
	taken   chan struct{}
	delayed bool
}

func (s slot) release() {
	if s.taken != nil {
		<-s.taken
	}
}

// admit waits for a slot. A claim whose turn has come needs none, because the others are waiting for it.
func (c *claim) admit(ctx context.Context) (slot, error) {
	return c.awaitSlot(ctx, c.admission.slotsFor(ctx, c.key, &c.admission.attempts, 2))
}

func (c *claim) admitCleanup(ctx context.Context) (slot, error) {
	if !c.inDoubt.Load() {
		if s, err := c.admit(ctx); err != errBacklog {
			return s, err
		}
	}
	return c.awaitSlot(ctx, c.admission.slotsFor(ctx, c.key, &c.admission.cleanups, 4))
}

func (c *claim) awaitSlot(ctx context.Context, slots chan struct{}) (slot, error) {
	if slots == nil {
		return slot{}, nil
	}
	select {
	case slots <- struct{}{}:
		return slot{taken: slots}, nil
	default:
	}
	timer := c.runtime.Clock.NewTimer(c.timeout)
	defer timer.Stop()
	// ranked: each outcome is right, whichever else is ready
	select {
	case slots <- struct{}{}:
		return slot{taken: slots, delayed: true}, nil
	case <-c.mailbox.called:
		return slot{}, nil
	case <-timer.Chan():
		return slot{}, errBacklog
	case <-ctx.Done():
		return slot{}, ctx.Err()
	}
}
