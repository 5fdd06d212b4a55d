package corpus

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// This file has correct locks whose grants and leases are not where the textbook lock has them.

func (l *bareLock) script(ctx context.Context, lua string) (bool, error) {
	return l.db.Eval(ctx, lua, []string{l.key}, l.token, l.lease.Milliseconds()).Bool()
}

// newSuffixed has a key for each holder, so its lock keys are unknown. It then notes the holder for an hour.
func newSuffixed(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	try := func(ctx context.Context) (bool, error) {
		l.begin()
		won, err := l.script(ctx, `if #redis.call('KEYS', KEYS[1]..':holder:*') > 0 then return 0 end
			redis.call('SET', KEYS[1]..':holder:'..ARGV[1], 1, 'PX', ARGV[2]) return 1`)
		if won {
			l.db.Set(ctx, l.key+":last", m.Name(), time.Hour)
		}
		return won, err
	}
	return picklock.Mutex{
		Lock:   l.polling(try),
		Unlock: func(ctx context.Context) error { return l.db.Del(ctx, l.key+":holder:"+l.token).Err() },
	}
}

// luaPurge removes the members of a sorted set whose scores, their expiry on the server's clock, have passed.
const luaPurge = `local t = redis.call('TIME') local now = t[1]*1000 + math.floor(t[2]/1000)
	redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', '('..now) `

// newScored keeps its lease in a score, in a key without a TTL. It renews, and tells its holder nothing.
func newScored(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l, stop := newBareLock(m, lacks), func() {}
	try := func(ctx context.Context) (bool, error) {
		l.begin()
		won, err := l.script(ctx, luaPurge+`if redis.call('ZCARD', KEYS[1]) > 0 then return 0 end
			return redis.call('ZADD', KEYS[1], now + ARGV[2], ARGV[1])`)
		if won {
			ctx, stop = context.WithCancel(l.running)
			go func(hold bareLock) {
				for more := true; more; more = sleepUnlessDone(ctx, l.lease/3) {
					_, _ = hold.script(ctx, luaPurge+`return redis.call('ZADD', KEYS[1], 'XX', now + ARGV[2], ARGV[1])`)
				}
			}(*l)
		}
		return won, err
	}
	return picklock.Mutex{Lock: l.polling(try), TryLock: try, Unlock: func(ctx context.Context) error {
		stop()
		return l.db.ZRem(ctx, l.key, l.token).Err()
	}}
}

// newCountingDown takes the lock by a command whose reply is 0.
func newCountingDown(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	try := func(ctx context.Context) (bool, error) {
		return l.script(ctx, `if redis.call('GET', KEYS[1]) == '0' then return 0 end
			if redis.call('EXISTS', KEYS[1]) == 0 then redis.call('SET', KEYS[1], 1) end
			return redis.call('DECR', KEYS[1]) + 1`)
	}
	return picklock.Mutex{
		Lock: l.polling(try), Unlock: func(ctx context.Context) error { return l.db.Incr(ctx, l.key).Err() },
	}
}

// cohort is what the threads of a process share: a queue, and the key that one of them has passed on.
type cohort struct {
	turn    chan struct{}
	waiting chan struct{} // has an element for each thread that waits
	token   string
	until   time.Time
}

// newCohort hands the lock to a waiting thread of its process without a request, while much of the lease is left.
func newCohort(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	c := picklock.PerProcess(m, "cohort", func() *cohort {
		return &cohort{turn: make(chan struct{}, 1), waiting: make(chan struct{}, 100)}
	})
	var until time.Time
	lock := func(ctx context.Context) error {
		c.waiting <- struct{}{}
		select {
		case c.turn <- struct{}{}:
			<-c.waiting
		case <-ctx.Done():
			<-c.waiting
			return ctx.Err()
		}
		if c.token == "" || time.Until(c.until) <= 0 {
			if err := l.polling(l.try)(ctx); err != nil {
				<-c.turn
				return err
			}
			c.token, c.until = l.token, l.deadline(l.sent)
		}
		until = c.until
		return nil
	}
	unlock := func(ctx context.Context) error {
		if until.IsZero() {
			return errNotHeld
		}
		defer func() { <-c.turn }()
		token := c.token
		if until = (time.Time{}); len(c.waiting) > 0 && time.Until(c.until) > l.lease/2 {
			return nil
		}
		c.token = ""
		return l.release(ctx, token)
	}
	return picklock.Mutex{Lock: lock, Unlock: unlock, Until: func() time.Time { return until }}
}

// newDeferred returns from Unlock at once, and releases in the background.
func newDeferred(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	return picklock.Mutex{Lock: l.polling(l.try), TryLock: l.try, Unlock: func(context.Context) error {
		go func(token string) {
			ctx, cancel := context.WithTimeout(l.running, l.lease)
			defer cancel()
			for l.release(ctx, token) != nil && sleepUnlessDone(ctx, l.pause) {
			}
		}(l.token)
		return nil
	}}
}

// newPopping takes the only token of a list, so the lock is taken while its key is absent.
func newPopping(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	try := func(ctx context.Context) (bool, error) {
		if first, err := l.db.SetNX(ctx, l.key+":made", 1, 0).Result(); first || err != nil {
			return first, err
		}
		err := l.db.LPop(ctx, l.key).Err()
		if errors.Is(err, redis.Nil) {
			return false, nil
		}
		return err == nil, err
	}
	return picklock.Mutex{
		Lock: l.polling(try), TryLock: try,
		Unlock: func(ctx context.Context) error { return l.db.RPush(ctx, l.key, 1).Err() },
	}
}
