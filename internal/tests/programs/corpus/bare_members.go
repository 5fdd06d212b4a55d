package corpus

import (
	"context"
	"fmt"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// The designs of this file keep their holders in sorted sets, scored by when they expire.

// Their safeguards.
const (
	writerFlagExpires = "a waiting writer's flag has a TTL"
	failureNotCounted = "a failed acquire is not counted as a permit for good"
	ownPermitOnly     = "a late release returns no other permit"
)

// memberAttempt adds the token to KEYS[set], unless its Lua guard returns first. KEYS[1] has the exclusive holders, and
// KEYS[2] the readers.
type memberAttempt struct {
	*bareLock

	set   int
	guard string
}

func (a memberAttempt) try(ctx context.Context) (bool, error) {
	script := fmt.Sprintf(`
		local time = redis.call('TIME')
		local now = time[1] * 1000 + math.floor(time[2] / 1000)
		for _, key in ipairs(KEYS) do redis.call('ZREMRANGEBYSCORE', key, '-inf', now) end
		%s
		return redis.call('ZADD', KEYS[%d], now + ARGV[2], ARGV[1])`, a.guard, a.set)
	a.begin()
	return a.db.Eval(ctx, script, []string{a.key, a.key + ":readers"}, a.token, a.lease.Milliseconds()).Bool()
}

// newWriterFirst is a read-write lock whose waiting writer keeps new readers out with a flag.
func newWriterFirst(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l, ttl := newBareLock(m, lacks), `, 'PX', 100`
	if lacks(writerFlagExpires) {
		ttl = ""
	}
	return picklock.Mutex{
		Lock: l.polling(memberAttempt{l, 1, `
			if redis.call('ZCARD', KEYS[1]) > 0 then return 0 end
			if redis.call('ZCARD', KEYS[2]) > 0 then redis.call('SET', 'wanted', 1` + ttl + `) return 0 end
			redis.call('DEL', 'wanted')`}.try),
		RLock:   l.polling(memberAttempt{l, 2, `if redis.call('EXISTS', KEYS[1], 'wanted') > 0 then return 0 end`}.try),
		Unlock:  func(ctx context.Context) error { return l.db.ZRem(ctx, l.key, l.token).Err() },
		RUnlock: func(ctx context.Context) error { return l.db.ZRem(ctx, l.key+":readers", l.token).Err() },
	}
}

// newBareSemaphore has a member for each permit that is held.
func newBareSemaphore(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l, limit := newBareLock(m, lacks), m.Permits()
	return picklock.Mutex{
		Lock: l.polling(func(ctx context.Context) (bool, error) {
			full := fmt.Sprintf(`if redis.call('ZCARD', KEYS[1]) >= %d then return 0 end`, limit)
			won, err := memberAttempt{l, 1, full}.try(ctx)
			if err != nil && lacks(failureNotCounted) {
				limit = m.Permits() - 1
			}
			return won, err
		}),
		Unlock: func(ctx context.Context) error {
			removed, err := l.db.ZRem(ctx, l.key, l.token).Result()
			if removed == 0 && err == nil && lacks(ownPermitOnly) {
				return l.db.ZPopMin(ctx, l.key).Err()
			}
			return err
		},
	}
}
