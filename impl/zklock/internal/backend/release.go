package backend

import (
	"context"
	"sync/atomic"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// release is the locker.Free of a contender that has won.
func (c *contender) release(ctx context.Context) (retry bool, err error) {
	b := c.backend
	_, err = locker.Call(ctx, b.runtime, b.Timing.Timeout(), func() (struct{}, error) {
		return struct{}{}, c.deleteAndHandOver()
	}, nil)
	repeated := c.released
	if c.released = true; !recipe.Settled(err) {
		return true, err
	}
	loss := c.node.session.loss(err)
	c.finish(err != nil && loss == nil)
	switch {
	case loss == nil:
		return false, withAdvice(err)
	case repeated:
		return false, nil // an earlier attempt may have deleted the node
	}
	return false, locker.Lost(loss)
}

// finish removes what a holder may have created besides its node, and that node too if its delete was refused.
func (c *contender) finish(refused bool) {
	b := c.backend
	if c.doubtful {
		b.runtime.Go(c.withdraw)
	} else if refused {
		c.leftovers = []string{c.node.path}
		b.orphans.adopt(c)
	}
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.pathBytes -= c.pathBytes()
}

// handoff is a waiting contender's offer to take the lock from the node just before its own. If the holder of that
// node belongs to the same Locker, it checks the waiter's node in the transaction that deletes its own. All older
// nodes were gone when it won, so the waiter is then first, and saves the round trip of a listing.
type handoff struct {
	from, to string
	accepted atomic.Bool   // before the transaction is sent, and so before the waiter's watch fires
	done     chan struct{} // closed after the reply
	ok       bool
}

// await reports whether the lock was handed over.
func (h *handoff) await(ctx context.Context) bool {
	if !h.accepted.Load() {
		return false
	}
	// ranked: a contender whose context has ended finds no call to give the lock to
	select {
	case <-h.done:
		return h.ok
	case <-ctx.Done():
		return false
	}
}

// acceptOffer returns the offer of the contender that waits for a node, or nil.
func (b *Backend) acceptOffer(dir, path string) *handoff {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if q := b.queues[dir]; q != nil {
		for _, c := range q.contenders {
			if h := c.offer.Load(); h != nil && h.from == path && h.accepted.CompareAndSwap(false, true) {
				return h
			}
		}
	}
	return nil
}

func (c *contender) deleteAndHandOver() error {
	b := c.backend
	if h := b.acceptOffer(c.dir, c.node.path); h != nil {
		err := c.client.commit(check(h.to), &zk.DeleteRequest{Path: h.from, Version: -1})
		h.ok = err == nil
		// With the timer the release returns before the waiter does, which keeps a simulated run deterministic.
		b.runtime.Clock.AfterFunc(0, func() { close(h.done) })
		if !recipe.Refused(err) {
			return err
		}
	}
	return c.client.delete(c.node.path)
}

// withdraw removes the contender's nodes, and retries until the server has answered or the Locker is closed.
func (c *contender) withdraw() {
	b := c.backend
	for failures := 1; ; failures++ {
		err := c.removeNodes()
		if recipe.Refused(err) {
			b.runtime.CleanupFailed(c.dir[1:], withAdvice(err))
		}
		if recipe.Settled(err) || b.closed.Load() {
			if len(c.leftovers) > 0 || c.creates.outstanding() {
				b.orphans.adopt(c)
			}
			return
		}
		c.blocker.Store(&err)
		if impl.Sleep(b.runtime.Context, b.runtime.Clock, b.backoff(failures)) != nil {
			return
		}
	}
}

func (c *contender) removeNodes() error {
	if c.node.path != "" {
		c.leftovers = []string{c.node.path}
	}
	if c.doubtful {
		found, err := c.findNodes()
		if err != nil {
			return err
		}
		c.leftovers = found
	}
	if err := c.deleteLeftovers(); err != nil || c.madeDirectories == 0 {
		return err
	}
	// ZooKeeper never removes a container that has had no child. It refuses this delete if there is one.
	if err := c.client.delete(c.dir); !recipe.Settled(err) {
		return err
	}
	return nil
}

func (c *contender) deleteLeftovers() error {
	for len(c.leftovers) > 0 {
		if err := ignoreNoNode(c.client.delete(c.leftovers[0])); err != nil {
			return err
		}
		c.leftovers = c.leftovers[1:]
	}
	return nil
}
