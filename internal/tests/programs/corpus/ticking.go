package corpus

import (
	"context"
	"sync/atomic"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// The safeguards of tickingLock.
const (
	overlapsRenewals  = "a renewal does not wait for the one before"
	forgetsOldRenewal = "renewal goes on while an old request is unanswered"
)

// tickingLock starts a renewal four times in a lease. Renewals have no timeout, so a lost one never ends.
type tickingLock struct {
	*bareLock

	renewer *bareLock
	stop    context.CancelFunc
}

func newTicking(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	patient := m.Redis(func(o *redis.Options) { o.ReadTimeout = -1 })
	l := &tickingLock{bareLock: newBareLock(m, lacks), renewer: bareLockOn(m, lacks, patient)}
	return picklock.Mutex{Lock: l.lock, Unlock: l.unlock}
}

func (l *tickingLock) lock(ctx context.Context) error {
	if err := l.polling(l.try)(ctx); err != nil {
		return err
	}
	ctx, l.stop = context.WithCancel(l.running)
	go l.tick(ctx, l.token)
	return nil
}

func (l *tickingLock) tick(ctx context.Context, token string) {
	var pending atomic.Int32
	for busy := 0; sleepUnlessDone(ctx, l.lease/4); {
		if pending.Load() > 0 {
			busy++
		}
		if busy > 2 && l.lacks(forgetsOldRenewal) {
			return
		}
		if pending.Load() == 0 || !l.lacks(overlapsRenewals) {
			pending.Add(1)
			go l.renew(ctx, token, &pending)
		}
	}
}

func (l *tickingLock) renew(ctx context.Context, token string, pending *atomic.Int32) {
	defer pending.Add(-1)
	_ = l.renewer.ifOwner(ctx, token, luaSetLease) // the next tick tries again
}

func (l *tickingLock) unlock(ctx context.Context) error {
	l.stop()
	return l.bareLock.unlock(ctx)
}
