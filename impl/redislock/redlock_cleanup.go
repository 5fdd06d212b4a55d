package redislock

import (
	"context"
	"slices"
	"sync"
	"time"
)

// mostCleanups is how many releases a handle repeats at once on one server. While a server is unavailable, each attempt
// adds one, and without a bound they would flood it as it returns.
const mostCleanups = 4

// cleanup is a release that has not been answered. After its lease, the key is gone anyway.
type cleanup struct {
	id    string
	since time.Time
}

// cleanupQueue has the cleanups of one server.
type cleanupQueue struct {
	mutex   sync.Mutex // never held across a wait
	running int
	waiting []cleanup
}

// admit reports whether a cleanup may start. If not, it waits for its turn.
func (q *cleanupQueue) admit(c cleanup) bool {
	q.mutex.Lock()
	defer q.mutex.Unlock()
	if q.running < mostCleanups {
		q.running++
		return true
	}
	q.waiting = append(slices.DeleteFunc(q.waiting, func(other cleanup) bool { return other.id == c.id }), c)
	return false
}

// next replaces a cleanup that has ended. It skips those that were added before a time.
func (q *cleanupQueue) next(earliest time.Time) (c cleanup, found bool) {
	q.mutex.Lock()
	defer q.mutex.Unlock()
	q.waiting = slices.DeleteFunc(q.waiting, func(c cleanup) bool { return c.since.Before(earliest) })
	if len(q.waiting) == 0 {
		q.running--
		return c, false
	}
	c, q.waiting = q.waiting[0], q.waiting[1:]
	return c, true
}

// cleanOne sends the release to one server until it is answered.
func (l *Redlock) cleanOne(server int, id string) {
	queue, first := &l.cleanups[server], cleanup{id, l.clock.Now()}
	admitted := queue.admit(first)
	if !admitted {
		return
	}
	l.start(func() {
		for c, found := first, true; found; c, found = queue.next(l.clock.Now().Add(-l.lease)) {
			l.repeatUntilAnswered(c.since, func(ctx context.Context) error {
				_, err := l.one(ctx, l.servers[server], l.scripts.release, c.id)
				return err
			})
		}
	})
}
