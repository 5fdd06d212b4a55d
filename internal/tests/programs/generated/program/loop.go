package program

import (
	"context"

	"github.com/picklock-dev/picklock"
)

// loop is the leader loop.
func (a *process) loop(ctx context.Context) error {
	for ctx.Err() == nil {
		a.beforeLock(ctx)
		l := a.newLock(a.lockKey("leader", picklock.Call{}, ""), a.lease)
		ok, err := l.acquire(ctx, a.patience())
		if ok {
			a.afterAcquire(ctx, l)
			err = l.lead(ctx)
			a.beforeRelease(ctx, l)
			_ = l.release(context.WithoutCancel(ctx))
			if ctx.Err() != nil && a.Has("bug-dutyafterrelease") {
				a.flush()
			}
			a.afterRelease(ctx)
		} else {
			l.giveUp(ctx)
		}
		if err != nil && a.Has("bug-exitonerror") {
			return err
		}
		sleep(ctx, a.lease/4)
	}
	return nil
}

// flush does the pending duties, which takes long enough for a rival to take a free lock.
func (a *process) flush() {
	for i := 0; i < 3 && sleep(a.life, a.lease/5); i++ {
		_ = a.m.Duty(a.life)
	}
}

// lead does the duty until the lock is lost, and renews between the duties.
func (l *lock) lead(ctx context.Context) error {
	if l.Has("stops") {
		l.leadWithWatchdog(ctx)
		return nil
	}
	for i := 0; l.valid() && l.m.Duty(ctx) == nil; i++ {
		if l.progress(ctx, i); !sleep(ctx, l.lease/5) {
			break
		}
		if ok, err := l.renew(ctx); !ok && (err == nil || l.Has("bug-exitonerror")) {
			return err
		}
	}
	return nil
}

func (l *lock) leadWithWatchdog(ctx context.Context) {
	held, stop := l.keep(ctx)
	defer stop()
	if l.Has("bug-dutyafterstop") {
		go func() {
			for l.valid() && l.m.Duty(l.life) == nil {
				sleep(l.life, l.lease/5)
			}
		}()
		<-held.Done()
	}
	for i := 0; l.m.Duty(held) == nil; i++ {
		l.progress(held, i)
		sleep(held, l.lease/5)
	}
}
