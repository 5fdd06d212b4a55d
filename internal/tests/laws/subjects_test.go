package laws

import (
	"context"
	"fmt"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
)

// The subjects beside a mutex.
const (
	semaphore     = "users/semaphore"
	readWriteLock = "users/read-write"
	job           = "users/job"
	loop          = "users/loop"
)

// sharedLock keeps its holders in a hash, which expires as a whole. Readers ignore each other, so they can starve a
// writer.
type sharedLock struct {
	*setLock

	permits int
	reads   bool
}

// derived is usersEntry with something else made of its lock.
func derived(name string, g impl.Guarantees, wrap func(impl.Environment, *setLock) impl.Lock) impl.Entry {
	e := usersEntry(name, "NX")
	create := e.New
	e.Guarantees = g
	e.New = func(env impl.Environment, settings impl.Settings) (impl.Lock, error) {
		l, err := create(env, settings)
		if err != nil {
			return nil, err
		}
		return wrap(env, l.(*setLock)), nil
	}
	return e
}

func sharedEntry(name string, g impl.Guarantees) impl.Entry {
	return derived(name, g, func(_ impl.Environment, l *setLock) impl.Lock {
		return &sharedLock{setLock: l, permits: max(g.Permits, 1)}
	})
}

func (l *sharedLock) Reader() impl.Lock {
	return &sharedLock{setLock: l.setLock, permits: 1, reads: true}
}

func (l *sharedLock) Lock(ctx context.Context) error {
	for {
		won, err := l.TryLock(ctx)
		if won || err != nil {
			return err
		}
		time.Sleep(20 * time.Millisecond)
	}
}

func (l *sharedLock) TryLock(ctx context.Context) (bool, error) {
	const script = `local rivals = 0
for _, reads in ipairs(redis.call('hvals', KEYS[1])) do
  if reads == 'false' or ARGV[2] == 'false' then rivals = rivals + 1 end
end
if rivals >= tonumber(ARGV[3]) then return 0 end
redis.call('hset', KEYS[1], ARGV[1], ARGV[2])
return redis.call('pexpire', KEYS[1], ARGV[4])`
	return l.redis.Eval(ctx, script, []string{l.key}, l.owner, fmt.Sprint(l.reads), l.permits,
		l.lease.Milliseconds()).Bool()
}

func (l *sharedLock) Unlock(ctx context.Context) error {
	return l.redis.HDel(ctx, l.key, l.owner).Err()
}

// jobEntry skips its work if the lock is taken.
func jobEntry() impl.Entry {
	g := impl.Guarantees{Job: impl.Job{Longest: lease / 2}}
	return derived(job, g, func(env impl.Environment, l *setLock) impl.Lock {
		return declared.Function(func(ctx context.Context) error {
			won, err := l.TryLock(ctx)
			if !won {
				return err
			}
			defer func() { _ = l.Unlock(ctx) }()
			return declared.StandInOf(env.Context).Work(ctx)
		})
	})
}

func loopEntry() impl.Entry {
	const script = `if (redis.call('get', KEYS[1]) or ARGV[1]) ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[1], 'px', ARGV[2])
return 1`
	g := impl.Guarantees{Loop: impl.Loop{Within: 2 * lease}}
	return derived(loop, g, func(env impl.Environment, l *setLock) impl.Lock {
		return declared.Function(func(ctx context.Context) error {
			for ctx.Err() == nil {
				leads, _ := l.redis.Eval(ctx, script, []string{l.key}, l.owner, l.lease.Milliseconds()).Bool()
				if leads {
					_ = declared.StandInOf(env.Context).Duty(ctx)
				}
				time.Sleep(l.lease / 4)
			}
			return nil
		})
	})
}
