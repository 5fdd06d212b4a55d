package forms

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// queueLock lets in who came first. Its waiters ask again and again; who has not asked for a lease has left the
// queue.
type queueLock struct{ *client }

func newQueue(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	l := queueLock{newClient(m, lacks)}
	return picklock.Mutex{
		Lock:    func(ctx context.Context) error { return l.wait(ctx, poll) },
		TryLock: l.tryLock,
		Unlock:  func(ctx context.Context) error { return l.release(ctx, l.leave) },
		Until:   func() time.Time { return l.until },
	}
}

// wait asks with one token until asking is over, and leaves the queue if it has not won by then.
func (l queueLock) wait(ctx context.Context, asking func(context.Context, attempt) error) error {
	token, won := rand.Text(), false
	err := asking(ctx, func(ctx context.Context) (bool, error) {
		start := time.Now()
		entered, err := l.ask(ctx, token)
		l.token, l.until = token, start.Add(safely(l.lease))
		won = entered && err == nil && time.Now().Before(l.until)
		return won, err
	})
	if !won && !l.lacks(leaveQueue) {
		l.undo(token, func(ctx context.Context, token string) (bool, error) {
			_, err := l.leave(ctx, token)
			return false, err // a request that is still on its way may put the token back
		})
	}
	return err
}

func (l queueLock) tryLock(ctx context.Context) (won bool, err error) {
	err = l.wait(ctx, func(ctx context.Context, try attempt) error {
		won, err = try(ctx)
		return err
	})
	return won, err
}

// askQueue puts a token into the queue unless it is there, removes the dead, and lets the head in if the lock is
// free.
// KEYS: the record, the queue by order of arrival, the queue by when its entries were last alive.
var askQueue = redis.NewScript(`
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
if redis.call('GET', KEYS[1]) == ARGV[1] then
	return redis.call('PEXPIRE', KEYS[1], ARGV[2])
end
if not redis.call('ZSCORE', KEYS[2], ARGV[1]) then
	redis.call('ZADD', KEYS[2], redis.call('INCR', KEYS[1] .. ':arrivals'), ARGV[1])
end
redis.call('ZADD', KEYS[3], now, ARGV[1])
if ARGV[3] == 'bury' then
	for _, dead in ipairs(redis.call('ZRANGEBYSCORE', KEYS[3], '-inf', now - ARGV[2])) do
		redis.call('ZREM', KEYS[2], dead)
		redis.call('ZREM', KEYS[3], dead)
	end
end
if redis.call('EXISTS', KEYS[1]) == 1 or (redis.call('ZRANGE', KEYS[2], 0, 0)[1] ~= ARGV[1] and ARGV[4] == 'head') then
	return 0
end
redis.call('ZREM', KEYS[2], ARGV[1])
redis.call('ZREM', KEYS[3], ARGV[1])
redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
return 1`)

func (l queueLock) keys() []string { return []string{l.key, l.key + ":queue", l.key + ":alive"} }

func (l queueLock) ask(ctx context.Context, token string) (bool, error) {
	bury, head := "bury", "head"
	if l.lacks(deadEntries) {
		bury = ""
	}
	if l.lacks(headOfQueue) {
		head = ""
	}
	n, err := askQueue.Run(ctx, l.redis, l.keys(), token, l.lease.Milliseconds(), bury, head).Int()
	return n > 0, err
}

var leaveQueueOrLock = redis.NewScript(`
local left = redis.call('ZREM', KEYS[2], ARGV[1])
redis.call('ZREM', KEYS[3], ARGV[1])
if redis.call('GET', KEYS[1]) == ARGV[1] then
	return redis.call('DEL', KEYS[1])
end
return left`)

// leave removes a token from the queue, or ends its hold.
func (l queueLock) leave(ctx context.Context, token string) (bool, error) {
	n, err := leaveQueueOrLock.Run(ctx, l.redis, l.keys(), token).Int()
	return n > 0, err
}
