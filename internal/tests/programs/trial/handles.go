package trial

import (
	"context"
	"errors"
	"time"

	"github.com/picklock-dev/picklock"
)

// These ports get the client's side of a hold wrong: its deadline, its renewal or its state.

func extendReleases(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{Extends: true}, func(m *picklock.Machine) picklock.Mutex {
		l := newLeased(m)
		if broken {
			l.prolong = l.drop
		}
		mutex := l.mutex()
		mutex.Extend = func(ctx context.Context) error {
			until := l.validFrom(time.Now())
			ok, err := l.prolong(ctx, l.token)
			if !ok {
				return errors.Join(errNotHeld, err)
			}
			l.until = until
			return nil
		}
		return mutex
	})
}

func deadlineBeforeRetries(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{}, func(m *picklock.Machine) picklock.Mutex {
		l := newLeased(m)
		mutex := l.mutex()
		if broken {
			mutex.Lock = func(ctx context.Context) error {
				until := l.validFrom(time.Now())
				err := l.poll(l.try)(ctx)
				l.until = until
				return err
			}
		}
		return mutex
	})
}

func neverRenewed(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{Renews: true}, func(m *picklock.Machine) picklock.Mutex {
		l := newLeased(m)
		return l.renewing(func(h *hold, token string) {
			if !broken {
				l.renew(h, token, l.validFrom)
			}
		})
	})
}

// The holder is told of its loss in both versions. Only the requests go on.
func endlessRenewal(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{Renews: true}, func(m *picklock.Machine) picklock.Mutex {
		alive, exit := context.WithCancel(context.Background())
		m.Cleanup(exit)
		l := newLeased(m)
		prolong := l.prolong
		l.prolong = func(ctx context.Context, token string) (bool, error) {
			ok, err := prolong(ctx, token)
			if gone := !ok && err == nil; gone && broken {
				go func() {
					for sleep(alive, l.lease/4) {
						_, _ = prolong(alive, token)
					}
				}()
			}
			return ok, err
		}
		return l.renewing(func(h *hold, token string) { l.renew(h, token, l.validFrom) })
	})
}

// The original's exception is an error here.
func secondRelease(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{}, func(m *picklock.Machine) picklock.Mutex {
		l, released := newLeased(m), ""
		mutex := l.mutex()
		mutex.Unlock = func(ctx context.Context) error {
			if released == l.token && !broken {
				return nil
			}
			err := l.unlock(ctx)
			if err == nil || errors.Is(err, errNotHeld) {
				released = l.token
			}
			return err
		}
		return mutex
	})
}

var errHeldAlready = errors.New("this handle holds the lock already")

// Each acquire replaces the handle's record of its renewer, so a second one would orphan the first.
func unguardedHandle(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{Renews: true}, func(m *picklock.Machine) picklock.Mutex {
		l := newLeased(m)
		inner := l.renewing(func(h *hold, token string) { l.renew(h, token, l.validFrom) })
		var lost <-chan struct{} // of the latest acquire, if it succeeded
		held := func() bool {
			select {
			case <-lost:
				return false
			default:
				return lost != nil
			}
		}
		try := func(ctx context.Context) (bool, error) {
			if !broken && held() {
				return false, errHeldAlready
			}
			lost = nil
			ok, err := inner.TryLock(ctx)
			if ok {
				lost = inner.Lost()
			}
			return ok, err
		}
		unlock := func(ctx context.Context) error {
			if lost == nil {
				return errNotHeld
			}
			return inner.Unlock(ctx)
		}
		return picklock.Mutex{Lock: l.poll(try), TryLock: try, Unlock: unlock, Lost: inner.Lost}
	})
}
