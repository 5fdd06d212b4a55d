package corpus

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// The safeguards of newLimitedWait.
const (
	declaredRefusal = "the end of its own wait is a declared refusal"
	timerIsStopped  = "the timer of an acquire is stopped"
)

// newLimitedWait waits for half a lease at most. It has errors of its own for a refused try and for the caller's
// timeout, and neither is a reason to warn.
func newLimitedWait(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	return picklock.Mutex{
		Lock: func(ctx context.Context) error {
			reminder := time.AfterFunc(24*time.Hour, func() {})
			if !lacks(timerIsStopped) {
				defer reminder.Stop()
			}
			time.AfterFunc(5*time.Minute, func() {}) // it ends by itself
			for range 10 {
				won, err := l.try(ctx)
				if won || err != nil {
					return err
				}
				if !sleepUnlessDone(ctx, m.Lease()/20) {
					return errors.New("the caller gave up")
				}
			}
			if lacks(declaredRefusal) {
				return context.DeadlineExceeded // as a private context would
			}
			return errOutOfAttempts
		},
		TryLock: func(ctx context.Context) (bool, error) {
			won, err := l.try(ctx)
			if !won && err == nil {
				return false, errOutOfAttempts
			}
			return won, err
		},
		Unlock: l.unlock,
		Taken:  func(err error) bool { return errors.Is(err, errOutOfAttempts) },
	}
}

const missingKeyIsLoss = "takes an expired key for a lost race"

// swapDueTime has periods that begin with the call that works. Its key holds the time at which the next one is due.
func (b *billing) swapDueTime(ctx context.Context) error {
	now, next := time.Now().UnixMilli(), time.Now().Add(jobLease).UnixMilli()
	created, err := b.db.SetNX(ctx, b.key, next, jobLease).Result()
	if err != nil {
		return err
	} else if created {
		return b.m.Work(ctx)
	}
	const swapIfDue = `local due = redis.call('GET', KEYS[1])
if not due or tonumber(due) <= tonumber(ARGV[1]) then redis.call('SET', KEYS[1], ARGV[2], 'PX', ARGV[3]) end
return due`
	due, err := b.db.Eval(ctx, swapIfDue, []string{b.key}, now, next, jobLease.Milliseconds()).Int64()
	if errors.Is(err, redis.Nil) && b.bug != missingKeyIsLoss {
		err = nil
	}
	if err != nil || due > now {
		return err
	}
	return b.m.Work(ctx)
}
