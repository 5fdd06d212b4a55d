package backend

import (
	"cmp"
	"container/list"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// call is one call of Acquire.
type call struct {
	done  chan struct{} // closed when grant or err is set
	grant *locker.Grant
	err   error

	timeout  time.Duration // zero if it has no limit
	deadline time.Time

	// The Backend's mutex guards these.
	taken   bool          // somebody is answering it
	element *list.Element // in queue.waiters, if it waits
	try     *contender    // if it does not wait
}

func (b *Backend) newCall(ctx context.Context) *call {
	c := &call{done: make(chan struct{})}
	if left, limited := b.runtime.TimeLeft(ctx); limited {
		c.timeout, c.deadline = left, b.runtime.Clock.Now().Add(left)
	}
	return c
}

func (c *call) nearDeadline(now time.Time) bool {
	return !c.deadline.IsZero() && c.deadline.Sub(now) <= c.timeout/10
}

func (c *call) answer(grant *locker.Grant, err error) {
	c.grant, c.err = grant, err
	close(c.done)
}

// queue has this Locker's calls for one name. The Backend's mutex guards it.
//
// The first waiter belongs to the first contender, the second to the second, and so on. While each has one, they are
// served in the order of the server's queue. Waiters beyond the places have none. When a waiter then gives up,
// the others move up and no node is deleted. So under overload every node that wins still finds a waiter.
type queue struct {
	backend    *Backend
	dir        string
	waiters    list.List
	contenders []*contender // never more than waiters
	active     []*contender // those, the contenders of tries, and those that are withdrawing
}

// enter adds a call to the queue of a directory.
func (b *Backend) enter(dir string, c *call, wait bool) *queue {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	q := b.queues[dir]
	if q == nil {
		q = &queue{backend: b, dir: dir}
		b.queues[dir] = q
	}
	var err error
	switch {
	case wait:
		c.element = q.waiters.PushBack(c)
	case len(q.active) >= b.limits.nodesPerName:
		err = cmp.Or(q.active[0].obstacle(), locker.ErrTaken)
	default:
		c.try, err = q.startContender(c)
	}
	if err != nil {
		q.take(c).answer(nil, err)
	}
	q.balance()
	return q
}

func (q *queue) crowded() bool { return q.waiters.Len() > q.places() }

// balance starts contenders for the waiters that have none, and forgets the queue once it is empty.
func (q *queue) balance() {
	for len(q.contenders) < q.waiters.Len() && len(q.active) < q.places() {
		c, err := q.startContender(nil)
		if err == nil {
			q.contenders = append(q.contenders, c)
		} else if len(q.active) == 0 {
			q.take(q.waiter(0)).answer(nil, err)
		} else {
			break // the waiter gets the next contender that is free
		}
	}
	if len(q.active) == 0 {
		delete(q.backend.queues, q.dir)
	}
}

func (q *queue) startContender(try *call) (*contender, error) {
	b := q.backend
	c, err := newContender(q, try)
	if err != nil {
		return nil, err
	}
	if b.pathBytes+c.pathBytes() > b.limits.sessionBytes {
		return nil, fmt.Errorf("the nodes of this Locker have reached %d bytes of paths, which is all that ZooKeeper "+
			"can log for one session; use shorter names or several Lockers", b.limits.sessionBytes)
	}
	b.pathBytes += c.pathBytes()
	q.active = append(q.active, c)
	c.start()
	return c, nil
}

// waiter returns the waiter at a position that has a contender, or the first one.
func (q *queue) waiter(position int) *call {
	element := q.waiters.Front()
	for range position {
		element = element.Next()
	}
	return element.Value.(*call)
}

// take removes a call, which the caller must then answer.
func (q *queue) take(c *call) *call {
	if c.taken = true; c.element != nil {
		q.waiters.Remove(c.element)
	}
	return c
}

// leave answers a call whose context has ended, with the reason why it was still waiting.
func (q *queue) leave(c *call, contextErr error) {
	q.backend.mutex.Lock()
	defer q.backend.mutex.Unlock()
	if c.taken {
		return
	}
	own, position := c.try, -1
	if own == nil {
		own = q.active[0]
		for i, element := 0, q.waiters.Front(); i < len(q.contenders); i, element = i+1, element.Next() {
			if element == c.element {
				own, position = q.contenders[i], i
			}
		}
	}
	timedOut := c.nearDeadline(q.backend.runtime.Clock.Now())
	if timedOut {
		q.prolongOverload(c)
	}
	q.take(c).answer(nil, cmp.Or(own.obstacle(), contextErr))
	if c.try != nil {
		own.cancel()
		return
	}
	if len(q.contenders) > q.waiters.Len() {
		if len(q.contenders) > q.places() {
			position = len(q.contenders) - 1 // the nodes near the front are worth more
		} else if timedOut && q.overload() == nil {
			own.timedOut = c
		}
		q.contenders[position].cancel()
		q.contenders = slices.Delete(q.contenders, position, position+1)
	}
}

// claim returns the call that gets a contender's result, or nil if that call has left. A winner leaves the queue.
func (q *queue) claim(c *contender, won bool) *call {
	q.backend.mutex.Lock()
	defer q.backend.mutex.Unlock()
	receiver, position := c.try, slices.Index(q.contenders, c)
	if position >= 0 {
		receiver = q.waiter(position)
		if won && q.crowded() {
			receiver = q.oldestWithTime()
		}
		q.contenders = slices.Delete(q.contenders, position, position+1)
	}
	if receiver == nil || receiver.taken {
		return nil
	}
	q.take(receiver)
	if won {
		q.noteGrant(c, receiver)
		q.retire(c)
	} else {
		q.balance()
	}
	return receiver
}

// oldestWithTime skips the waiters that are about to give up, unless all are. Under overload the oldest always is, and
// its work would be cancelled as soon as it began.
func (q *queue) oldestWithTime() *call {
	now := q.backend.runtime.Clock.Now()
	for element := q.waiters.Front(); element != nil; element = element.Next() {
		if c := element.Value.(*call); !c.nearDeadline(now) {
			return c
		}
	}
	return q.waiter(0)
}

// retire makes room for another contender.
func (q *queue) retire(c *contender) {
	q.active = slices.DeleteFunc(q.active, func(other *contender) bool { return other == c })
	q.balance()
}

// withdrawn records that a contender has removed its nodes without holding the lock.
func (q *queue) withdrawn(c *contender) {
	q.backend.mutex.Lock()
	defer q.backend.mutex.Unlock()
	q.backend.pathBytes -= c.pathBytes()
	q.retire(c)
}
