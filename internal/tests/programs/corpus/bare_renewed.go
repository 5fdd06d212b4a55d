package corpus

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// The safeguards of renewedLock. It also has those of bareLock.prolong and bareLock.measured.
const (
	renewsForEver    = "the number of renewals has no limit"
	renewsEveryHold  = "later holds are renewed too"
	renewalRetried   = "a failed renewal is tried again"
	watchdogSurvives = "a failed renewal leaves later holds their watchdog"
	stopsAtRelease   = "a failed release stops the renewal"
	refusalIsLoss    = "a refused renewal is no success"
	statesDeadline   = "a renewing lock states its deadline"
	signalIsMade     = "Lost returns a channel"
	signalIsOpen     = "Lost is open at the start of a hold"
)

// mostRenewals is the limit of a lock without renewsForEver.
const mostRenewals = 256

// renewedLock renews each hold in the background.
type renewedLock struct {
	*bareLock

	tied   bool // a hold ends with the context of its Lock
	holds  int
	failed atomic.Bool // a renewal has ever failed
	hold   *renewedHold
}

type renewedHold struct {
	token string
	until atomic.Pointer[time.Time]
	lost  chan struct{}
	stop  context.CancelFunc
}

// newRenewedSilent tells its holder nothing.
func newRenewedSilent(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	return (&renewedLock{bareLock: newBareLock(m, lacks)}).silent()
}

// newRenewedDeadline has Until.
func newRenewedDeadline(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := &renewedLock{bareLock: newBareLock(m, lacks)}
	mutex := l.silent()
	if !lacks(statesDeadline) {
		mutex.Until = func() time.Time { return *l.hold.until.Load() }
	}
	return mutex
}

// newRenewedSignal has Lost.
func newRenewedSignal(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	return (&renewedLock{bareLock: newBareLock(m, lacks)}).signalling()
}

// newRenewedTied has Lost, and ends a hold with the context of its Lock.
func newRenewedTied(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	return (&renewedLock{bareLock: newBareLock(m, lacks), tied: true}).signalling()
}

func (l *renewedLock) silent() picklock.Mutex { return picklock.Mutex{Lock: l.lock, Unlock: l.unlock} }

func (l *renewedLock) signalling() picklock.Mutex {
	mutex := l.silent()
	mutex.Lost = func() <-chan struct{} {
		if l.lacks(signalIsMade) {
			return nil
		}
		return l.hold.lost
	}
	return mutex
}

func (l *renewedLock) lock(ctx context.Context) error {
	if err := l.polling(l.try)(ctx); err != nil {
		return err
	}
	if !l.tied {
		ctx = l.running
	}
	h := &renewedHold{token: l.token, lost: make(chan struct{})}
	ctx, h.stop = context.WithCancel(ctx)
	h.until.Store(new(l.deadline(l.sent)))
	l.hold, l.holds = h, l.holds+1
	if l.remaining(h) <= 0 || l.lacks(signalIsOpen) {
		close(h.lost)
		return nil
	}
	go l.alarm(ctx, h)
	if unwatched := l.holds > 1 && l.lacks(renewsEveryHold) || l.failed.Load() && l.lacks(watchdogSurvives); !unwatched {
		go l.renew(ctx, h)
	}
	return nil
}

func (l *renewedLock) remaining(h *renewedHold) time.Duration {
	return time.Until(l.measured(*h.until.Load()))
}

// alarm has a goroutine of its own, since a renewal may hang.
func (l *renewedLock) alarm(ctx context.Context, h *renewedHold) {
	for l.remaining(h) > 0 && sleepUnlessDone(ctx, min(l.remaining(h), l.lease/10)) {
	}
	close(h.lost)
}

func (l *renewedLock) renew(ctx context.Context, h *renewedHold) {
	for n := 0; (n < mostRenewals || !l.lacks(renewsForEver)) && sleepUnlessDone(ctx, l.lease/4); n++ {
		next := l.deadline(time.Now())
		switch err := l.prolong(ctx, h.token); {
		case err == nil, errors.Is(err, errNotOwner) && l.lacks(refusalIsLoss):
			h.until.Store(&next)
		case errors.Is(err, errNotOwner), l.lacks(renewalRetried):
			return
		default:
			l.failed.Store(true)
		}
	}
}

func (l *renewedLock) unlock(ctx context.Context) error {
	if !l.lacks(stopsAtRelease) {
		l.hold.stop()
	}
	err := l.bareLock.unlock(ctx)
	if err == nil {
		l.hold.stop()
	}
	return err
}
