package corpus

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// The designs of this file add one optional call to bareLock.

// Their safeguards.
const (
	tryCanWin        = "a try can succeed"
	refusalForgotten = "a refusal is not remembered"
	tryWritesNothing = "a refused try leaves the holder's value"
	tryLeavesLine    = "a refused try does not stay in line"
	tryReturnsAtOnce = "a try does not wait"
	extendWrites     = "Extend writes to the key"
	keepsTTL         = "a new lease keeps the key's TTL"
	setsTTL          = "a new lease replaces the old one"
	countsLocally    = "the hold count is kept by the client"
	monotonicClock   = "the lease is measured on the monotonic clock"
	releaseEndsHeld  = "IsHeld is false after the release"
	tokenRises       = "the fencing token is read from the counter"
	counterStays     = "the fencing counter has no TTL"
)

// newBareTrying adds TryLock.
func newBareTrying(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l, refused := newBareLock(m, lacks), lacks(tryCanWin)
	mutex := l.mutex()
	mutex.TryLock = func(ctx context.Context) (bool, error) {
		if refused {
			return false, nil
		}
		if lacks(tryReturnsAtOnce) {
			err := mutex.Lock(ctx)
			return err == nil, err
		}
		won, err := l.try(ctx)
		if !won && lacks(tryWritesNothing) {
			l.db.Do(ctx, "SET", l.key, l.token, "XX", "KEEPTTL")
		}
		refused = !won && lacks(refusalForgotten)
		return won, err
	}
	return mutex
}

// newBareHandover adds TryLock, and a release that hands the lock to the client that is next in line.
func newBareHandover(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	const handOver = luaOwnerOnly + `
		if redis.call('EXISTS', KEYS[2]) == 1 then return redis.call('RENAME', KEYS[2], KEYS[1]) end
		return redis.call('DEL', KEYS[1])`
	l := newBareLock(m, lacks)
	mutex, next := l.mutex(), l.key+":next"
	mutex.Unlock = func(ctx context.Context) error {
		return l.db.Eval(ctx, handOver, []string{l.key, next}, l.token).Err()
	}
	mutex.TryLock = func(ctx context.Context) (bool, error) {
		won, err := l.try(ctx)
		if !won && lacks(tryLeavesLine) {
			l.db.Set(ctx, next, l.token, l.lease)
		}
		return won, err
	}
	return mutex
}

// prolong gives a hold a new lease.
func (l *bareLock) prolong(ctx context.Context, token string) error {
	switch {
	case l.lacks(keepsTTL):
		return l.ifOwner(ctx, token, luaDropLease)
	case l.lacks(setsTTL):
		return l.ifOwner(ctx, token, luaAddLease)
	case l.lacks(extendWrites):
		return l.ifOwner(ctx, token, "")
	}
	return l.ifOwner(ctx, token, luaSetLease)
}

// newBareExtending adds Extend.
func newBareExtending(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	return newBareLock(m, lacks).extending()
}

// newBareDrowsy has Extend, and waiters that sleep for ten leases.
func newBareDrowsy(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	l.pause = 10 * l.lease
	return l.extending()
}

func (l *bareLock) extending() picklock.Mutex {
	mutex := l.mutex()
	mutex.Extend = func(ctx context.Context) error { return l.prolong(ctx, l.token) }
	return mutex
}

// newBareDeadline adds Until.
func newBareDeadline(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	mutex := l.mutex()
	mutex.Until = func() time.Time { return l.measured(l.deadline(l.sent)) }
	return mutex
}

// measured is a deadline as the lock compares it with the present.
func (l *bareLock) measured(deadline time.Time) time.Time {
	if l.lacks(monotonicClock) {
		return deadline.Round(0)
	}
	return deadline
}

// newBareReentrant adds re-entries, each of which starts a new lease.
func newBareReentrant(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	return newBareLock(m, lacks).reentrant()
}

// newBareReentrantOnce is newBareReentrant with a client that never resends. It may count on the server.
func newBareReentrantOnce(m *picklock.Machine, _ forms.Lacks) picklock.Mutex {
	db := m.Redis(func(o *redis.Options) { o.MaxRetries = -1 })
	return bareLockOn(m, func(safeguard string) bool { return safeguard == countsLocally }, db).reentrant()
}

func (l *bareLock) reentrant() picklock.Mutex {
	r := &reenteredLock{bareLock: l}
	return picklock.Mutex{Lock: r.lock, Unlock: r.unlock, Until: func() time.Time { return l.deadline(l.sent) }}
}

type reenteredLock struct {
	*bareLock

	depth int
}

func (l *reenteredLock) lock(ctx context.Context) (err error) {
	sent := time.Now()
	switch {
	case l.depth == 0:
		err = l.polling(l.try)(ctx)
	case l.lacks(countsLocally):
		err = l.ifOwner(ctx, l.token, `redis.call('INCR', KEYS[1] .. ':' .. ARGV[1]) `+luaSetLease)
	default:
		err = l.prolong(ctx, l.token)
	}
	if err != nil {
		return err
	}
	if l.depth++; l.depth > 1 {
		l.sent = sent
	}
	return nil
}

func (l *reenteredLock) unlock(ctx context.Context) error {
	switch l.depth = max(l.depth-1, 0); {
	case l.depth == 0:
		return l.bareLock.unlock(ctx)
	case l.lacks(countsLocally):
		return l.ifOwner(ctx, l.token, `if redis.call('DECR', KEYS[1] .. ':' .. ARGV[1]) < 0 then `+luaDelete+` end`)
	}
	return nil
}

// newBareQuerying adds IsHeld, which says no when it cannot be sure.
func newBareQuerying(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	mutex := l.mutex()
	mutex.IsHeld = func(ctx context.Context) (bool, error) {
		if lacks(releaseEndsHeld) {
			return l.token != "", nil
		}
		return l.ifOwner(ctx, l.token, "") == nil && time.Now().Before(l.deadline(l.sent)), nil
	}
	return mutex
}

// newBareFenced adds Token.
func newBareFenced(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	const grant = `
		if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then return 0 end
		local fence = redis.call('INCR', KEYS[2])
		if ARGV[3] == '1' then redis.call('EXPIRE', KEYS[2], 365 * 86400) end
		return fence`
	l, fence := newBareLock(m, lacks), int64(0)
	mutex, keys := l.mutex(), []string{l.key, l.key + ":fence"}
	mutex.Lock = l.polling(func(ctx context.Context) (bool, error) {
		l.begin()
		n, err := l.db.Eval(ctx, grant, keys, l.token, l.lease.Milliseconds(), lacks(counterStays)).Int64()
		if !lacks(tokenRises) {
			fence = n
		}
		return n > 0, err
	})
	mutex.Token = func() int64 { return fence }
	return mutex
}

// newBareCallback runs the critical section itself, so the goroutine of the acquire sends the release.
func newBareCallback(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	return picklock.Callback(m, func(ctx context.Context, section func(context.Context)) error {
		if err := l.polling(l.try)(ctx); err != nil {
			return err
		}
		section(ctx)
		return l.unlock(ctx)
	})
}
