package backend

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"time"
)

// Under overload a queue grows until each waiter reaches the front just as its time runs out. The lock then passes from
// one node that is being deleted to the next, and nobody holds it. No Locker can prevent that for the others, so each
// waiter gives up its place once its time is too short for the queue in front of it.
//
// Say a write takes 2 ms, and a waiter has 20 nodes before it. It leaves 152 ms before its deadline, unless some of
// them have gone by then. The nearer to the front, the longer it stays, and the next in line stays to the end.
//
// Nodes that come and go also keep the server busy. So each such waiter halves the places of its Locker, until that has
// more calls than places. Its nodes then pass from call to call, and a call that times out costs no request.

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
	position := slices.Index(q.contenders, c)
	if position < 0 || ahead <= 1 || q.crowded() { // then the node passes to the next call
		return 0, false
	}
	waiter := q.waiter(position)
	early := min(time.Duration(ahead-1)*b.turn(), c.share(waiter.timeout))
	if early <= 0 {
		return 0, false
	}
	left = b.runtime.Clock.Until(waiter.deadline) - early
	if left <= 0 {
		q.take(waiter).answer(nil, errHopeless)
		q.contenders = slices.Delete(q.contenders, position, position+1)
		c.cancel()
		q.places, q.abandoned = max(q.places/2, 1), true
	}
	return left, true
}

// widen is called at each grant. It gives places back if no call has given up since the previous one.
func (q *queue) widen() {
	if !q.abandoned {
		q.places = min(2*q.places, q.backend.limits.nodesPerName)
	}
	q.abandoned = false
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

func (b *Backend) usualTurn() time.Duration { return writesPerTurn * time.Duration(b.latency.Load()) }
