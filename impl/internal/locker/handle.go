package locker

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/impl"
)

// Handle is one thread's use of one name of a Locker, as the impl.Lock that scenarios drive.
type Handle struct {
	locker *Locker
	name   string
	wrap   func(*hold) impl.Hold // makes the hold that the handle uses

	mutex       sync.Mutex  // never held across a wait
	holds       []impl.Hold // the innermost last
	unconfirmed impl.Hold   // for an Unlock that is repeated after an error
}

// Handle returns a handle that holds nothing.
func (l *Locker) Handle(name string) *Handle {
	return &Handle{locker: l, name: name, wrap: func(h *hold) impl.Hold { return h }}
}

// For returns a handle for another thread that shares the Locker.
func (h *Handle) For(impl.Owner) impl.Lock {
	return &Handle{locker: h.locker, name: h.name, wrap: h.wrap}
}

// Close closes the Locker.
func (h *Handle) Close() error { return h.locker.Close() }

// Lock calls Acquire.
func (h *Handle) Lock(ctx context.Context) error { return h.enter(ctx, h.locker.Acquire) }

// TryLock calls TryAcquire.
func (h *Handle) TryLock(ctx context.Context) (bool, error) {
	err := h.enter(ctx, h.locker.TryAcquire)
	if refused(err) {
		return false, nil
	}
	return err == nil, err
}

// TryLockFor calls Acquire with a timeout. A timeout is an error, unless the server had refused the lock.
func (h *Handle) TryLockFor(ctx context.Context, wait time.Duration) (bool, error) {
	if wait <= 0 {
		return h.TryLock(ctx)
	}
	limited, cancel := h.locker.runtime.withTimeout(ctx, wait)
	defer cancel()
	err := h.Lock(limited)
	if refused(err) && ctx.Err() == nil {
		return false, nil
	}
	return err == nil, err
}

func (h *Handle) enter(ctx context.Context, acquire func(context.Context, string) (impl.Hold, error)) error {
	if outer := h.outermost(); outer != nil {
		key := holdKey{h.locker, h.name}
		ctx = context.WithValue(ctx, key, outer.Context().Value(key))
	}
	held, err := acquire(ctx, h.name)
	if err == nil {
		h.mutex.Lock()
		defer h.mutex.Unlock()
		h.holds, h.unconfirmed = append(h.holds, h.wrap(held.(*hold))), nil
	}
	return err
}

// Unlock releases the innermost hold.
func (h *Handle) Unlock(ctx context.Context) error {
	h.mutex.Lock()
	held := h.unconfirmed
	if last := len(h.holds) - 1; last >= 0 {
		held, h.holds = h.holds[last], h.holds[:last]
	}
	h.unconfirmed = nil
	h.mutex.Unlock()
	if held == nil {
		return h.locker.describe("release", h.name, impl.ErrNotOwner)
	}
	err := held.Release(ctx)
	if err != nil && !errors.Is(err, impl.ErrLost) {
		h.mutex.Lock()
		defer h.mutex.Unlock()
		h.unconfirmed = held
	}
	return err
}

func (h *Handle) outermost() impl.Hold {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if len(h.holds) == 0 {
		return nil
	}
	return h.holds[0]
}

// Token implements impl.Fenced.
func (h *Handle) Token() int64 {
	if held := h.outermost(); held != nil {
		return held.Token()
	}
	return 0
}

// Deadline implements impl.Leased.
func (h *Handle) Deadline() time.Time {
	if held := h.outermost(); held != nil {
		return held.Deadline()
	}
	return time.Time{}
}

// Lost implements impl.LossNotifier. The last Unlock closes the channel too.
func (h *Handle) Lost() <-chan struct{} {
	if held := h.outermost(); held != nil {
		return held.Context().Done()
	}
	return nil
}
