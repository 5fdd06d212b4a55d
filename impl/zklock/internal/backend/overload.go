package backend

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strconv"
	"time"
)

// Under overload a queue grows until each waiter reaches the front just as its time runs out. The lock then passes from
// one node that is being deleted to the next, and nobody holds it. A Locker sheds load only after it has seen its own
// calls miss their turns in this way. A timeout behind a long hold, or behind more patient callers, is no missed turn.
//
// To shed load, a waiter gives up its place once its time is too short for the queue in front of it. Say a write takes
// 2 ms, and a waiter has 20 nodes before it. It leaves 152 ms before its deadline, unless some have gone by then.
// Each such waiter also halves the places of its Locker, until that has more calls than places. Its nodes then pass
// from call to call, and a call that times out costs no request.

// overload is what a Locker knows of a name after a missed turn. The Backend's mutex guards it.
type overload struct {
	missed *call     // the first call that has missed its turn
	until  time.Time // zero until another has confirmed the overload
	places int
}

// overload returns nil unless the name is overloaded now.
func (q *queue) overload() *overload {
	if o := q.backend.overloads[q.dir]; o != nil && q.backend.runtime.Clock.Now().Before(o.until) {
		return o
	}
	return nil
}

func (q *queue) places() int {
	if o := q.overload(); o != nil {
		return o.places
	}
	return q.backend.limits.nodesPerName
}

// missedTurn reports whether a withdrawn contender has timed out in a long queue that is not draining: at its front,
// or behind nodes that were giving up too. Those leave faster than the one write that a handoff takes.
func (c *contender) missedTurn() bool {
	if c.timedOut == nil || c.mostAhead < c.backend.limits.longQueue || c.node.path == "" {
		return false
	}
	names, _, err := c.client.children(c.dir)
	if err != nil || len(names) < c.mostAhead*3/4 {
		return false
	}
	ahead, err := c.findPredecessor(names)
	handoffs := time.Duration(c.mostAhead-ahead.nodes) * time.Duration(c.backend.latency.Load())
	return err == nil && (ahead.name == "" || handoffs > c.timedOut.timeout)
}

// noteMissedTurn begins an overload if an earlier call has missed its turn too. The calls of one burst count as one.
func (q *queue) noteMissedTurn(c *call) {
	b := q.backend
	b.mutex.Lock()
	defer b.mutex.Unlock()
	maps.DeleteFunc(b.overloads, func(_ string, o *overload) bool {
		return min(c.deadline.Sub(o.until), c.deadline.Sub(o.missed.deadline)) > 4*o.missed.timeout
	})
	o := b.overloads[q.dir]
	if o == nil {
		b.overloads[q.dir] = &overload{missed: c}
	} else if c.arrival().Sub(o.missed.arrival()) > c.timeout/8 {
		o.until, o.places = c.deadline.Add(2*c.timeout), max(len(q.contenders)/2, 1)
	}
}

// prolongOverload is called for a waiter that runs out of time. One that is not the oldest was merely impatient.
func (q *queue) prolongOverload(c *call) {
	if o := q.overload(); o != nil && c.element != nil && c.element == q.waiters.Front() {
		o.until = c.deadline.Add(2 * c.timeout)
	}
}

// noteGrant forgets a missed turn if a call was served with time to spare. An overload ends only if the call was served
// promptly, and gives a place back if at least its node was.
func (q *queue) noteGrant(winner *contender, c *call) {
	b, o := q.backend, q.overload()
	now := b.runtime.Clock.Now()
	switch {
	case o == nil:
		if c.timeout == 0 || c.deadline.Sub(now) > c.timeout/4 {
			delete(b.overloads, q.dir)
		}
	case c.timeout > 0 && now.Sub(c.arrival()) < o.missed.timeout/4:
		delete(b.overloads, q.dir)
	case now.Sub(winner.started) < o.missed.timeout/2:
		o.places = min(o.places+1, b.limits.nodesPerName)
	}
}

func (c *call) arrival() time.Time { return c.deadline.Add(-c.timeout) }

// writesPerTurn is the time that a waiter allows for each node before it. A handoff takes a write and a read, and the
// rest is for the work.
const writesPerTurn = 4

// errHopeless answers a call that has given up its place. The caller never sees it.
var errHopeless = errors.New("the queue is too long for the time that is left")

// keepPlace returns for how long a contender keeps its place behind that many nodes, or false if there is no limit.
// If that time has passed, it answers the call and cancels the contender.
func (q *queue) keepPlace(c *contender, ahead int) (left time.Duration, limited bool) {
	b := q.backend
	b.mutex.Lock()
	defer b.mutex.Unlock()
	o, position := q.overload(), slices.Index(q.contenders, c)
	if o == nil || position < 0 || ahead <= 1 || q.crowded() { // a crowded queue passes the node to the next call
		return 0, false
	}
	waiter := q.waiter(position)
	early := min(time.Duration(ahead-1)*b.turn(), c.share(waiter.timeout))
	if early <= 0 {
		return 0, false
	}
	left = b.runtime.Clock.Until(waiter.deadline) - early
	if left <= 0 {
		q.prolongOverload(waiter)
		q.take(waiter).answer(nil, errHopeless)
		q.contenders = slices.Delete(q.contenders, position, position+1)
		c.cancel()
		o.places = max(o.places/2, 1)
	}
	return left, true
}

// share is the most that a waiter gives up: from an eighth to half of its timeout, by its random ID. With equal shares
// each waiter of a crowd would count those that are just leaving, and all would leave.
func (c *contender) share(timeout time.Duration) time.Duration {
	draw, _ := strconv.ParseUint(c.id[:2], 16, 8)
	return timeout/8 + timeout/8*3/256*time.Duration(draw)
}

// noteLatency keeps a moving average of the time that a write takes. An outage counts for little.
func (b *Backend) noteLatency(took time.Duration) {
	average := cmp.Or(b.latency.Load(), int64(took))
	average = min(average, 4*int64(took))
	b.latency.Store(average + (min(int64(took), 4*average)-average)/8)
}

func (b *Backend) turn() time.Duration { return writesPerTurn * time.Duration(b.latency.Load()) }
