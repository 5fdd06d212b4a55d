package corpus

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// The safeguards of the locks whose bugs a fault could seem to excuse.
const (
	outageIsError      = "an outage is an error"
	survivesErrorReply = "renewal goes on after an error reply"
	renewsOwnKey       = "a renewal checks the owner"
	neverReacquires    = "a refused renewal does not take the lock again"
	neverRecreates     = "a renewal does not set a key that is gone"
	refusalSignalled   = "a refused renewal is signalled"
	lateTurnSignalled  = "a renewal that is overdue is signalled"
	quietAfterRelease  = "no loss is signalled after a release"
	quietInRelease     = "a renewal that a release interrupts is no loss"
	holderAsked        = "a try is refused only for a key"
)

// newPersistent gives an outage ten attempts, one second apart.
func newPersistent(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	return picklock.Mutex{Unlock: l.unlock, Lock: l.polling(l.tryPatiently)}
}

func (l *bareLock) tryPatiently(ctx context.Context) (won bool, err error) {
	for range 10 {
		if won, err = l.try(ctx); err == nil || !sleepUnlessDone(ctx, time.Second) {
			return won, err
		}
	}
	if l.lacks(outageIsError) {
		return true, nil
	}
	return false, err
}

// newWary is a try that remembers a failure.
func newWary(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := &waryLock{bareLock: newBareLock(m, lacks)}
	return picklock.Mutex{Unlock: l.unlock, Lock: l.polling(l.try), TryLock: l.tryOnce}
}

type waryLock struct {
	*bareLock

	failed bool
}

func (l *waryLock) tryOnce(ctx context.Context) (won bool, err error) {
	if l.failed && l.lacks(holderAsked) {
		l.failed = false
		return false, l.db.Exists(ctx, l.key).Err()
	}
	won, err = l.try(ctx)
	l.failed = err != nil
	return won, err
}

// tendedLock renews four times in a lease, and sooner after an error.
type tendedLock struct {
	*bareLock

	hold *tendedHold
}

type tendedHold struct {
	token string
	until atomic.Pointer[time.Time]
	lost  chan struct{}
	lose  func()
	stop  context.CancelFunc
}

func newTendedSilent(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	mutex := newTendedDeadline(m, lacks)
	mutex.Until = nil
	return mutex
}

func newTendedDeadline(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := &tendedLock{bareLock: newBareLock(m, lacks)}
	return picklock.Mutex{Lock: l.lock, Unlock: l.unlock, Until: func() time.Time { return *l.hold.until.Load() }}
}

func newTendedSignal(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := &tendedLock{bareLock: newBareLock(m, lacks)}
	return picklock.Mutex{Lock: l.lock, Unlock: l.unlock, Lost: func() <-chan struct{} { return l.hold.lost }}
}

func (l *tendedLock) lock(ctx context.Context) error {
	if err := l.polling(l.try)(ctx); err != nil {
		return err
	}
	h := &tendedHold{token: l.token, lost: make(chan struct{})}
	h.lose = sync.OnceFunc(func() { close(h.lost) })
	h.until.Store(new(l.deadline(l.sent)))
	ctx, h.stop = context.WithCancel(l.running)
	if l.hold = h; time.Until(*h.until.Load()) <= 0 {
		h.lose()
		return nil
	}
	go l.tend(ctx, h)
	return nil
}

func (l *tendedLock) tend(ctx context.Context, h *tendedHold) {
	for pause := l.lease / 4; sleepUnlessDone(ctx, min(pause, max(time.Until(*h.until.Load()), l.lease/20))); {
		if time.Until(*h.until.Load()) <= 0 && l.lacks(lateTurnSignalled) {
			return
		}
		sent := time.Now()
		err := l.renew(ctx, h)
		_, isReply := errors.AsType[redis.Error](err)
		switch pause = l.lease / 20; {
		case ctx.Err() != nil:
			if l.lacks(quietInRelease) {
				h.lose()
			}
			return
		case err == nil:
			pause = l.lease / 4
			h.until.Store(new(l.deadline(sent)))
		case isReply && l.lacks(survivesErrorReply):
			return
		case !errors.Is(err, errNotOwner), l.lacks(neverReacquires), l.lacks(neverRecreates):
			if !errors.Is(err, errNotOwner) && time.Until(*h.until.Load()) < pause {
				h.lose() // requests that fail at once never reach the timer in renew
			}
		case l.lacks(refusalSignalled):
			return
		default:
			h.lose()
			return
		}
	}
}

// renew signals the loss if the deadline passes before the reply. A request that is overdue gets a moment for it.
func (l *tendedLock) renew(ctx context.Context, h *tendedHold) error {
	defer time.AfterFunc(max(time.Until(*h.until.Load()), l.lease/100), h.lose).Stop()
	switch {
	case l.lacks(renewsOwnKey):
		return asOwner(l.db.PExpire(ctx, l.key, l.lease).Result())
	case l.lacks(neverRecreates):
		const lua = `if (redis.call('GET', KEYS[1]) or ARGV[1]) ~= ARGV[1] then return 0 end
			redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) return 1`
		return asOwner(l.db.Eval(ctx, lua, []string{l.key}, h.token, l.lease.Milliseconds()).Bool())
	}
	err := l.ifOwner(ctx, h.token, luaSetLease)
	if errors.Is(err, errNotOwner) && l.lacks(neverReacquires) && ctx.Err() == nil {
		return asOwner(l.db.SetNX(ctx, l.key, h.token, l.lease).Result())
	}
	return err
}

func (l *tendedLock) unlock(ctx context.Context) error {
	l.hold.stop()
	err := l.bareLock.unlock(ctx)
	if err == nil && l.lacks(quietAfterRelease) {
		l.hold.lose()
	}
	return err
}
