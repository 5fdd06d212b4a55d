package program

import (
	"cmp"
	"context"
	"strings"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock"
)

// mutex is a handle of a lock or a semaphore.
type mutex struct {
	*process

	key     string
	lease   time.Duration
	permits int
	// local admits one of the threads that share the handle.
	local chan struct{}
	// last stays after its release, so that a release which has failed can be repeated.
	last  atomic.Pointer[hold]
	count atomic.Int32 // of acquires that have not been released
}

type hold struct {
	*lock

	held context.Context
	stop func()
}

func newMutex(a *process, m *picklock.Machine) picklock.Mutex {
	name := picklock.Call{Inputs: []string{strings.TrimPrefix(m.Key(), "/")}}
	x := &mutex{
		process: a, key: a.lockKey("mutex", name, ""), lease: m.Lease(), permits: m.Permits(),
		local: make(chan struct{}, 1),
	}
	if a.Has("bug-overcount") {
		x.permits++
	}
	methods := picklock.Mutex{Lock: x.lock, Unlock: x.unlock}
	if a.Has("trylock") {
		methods.TryLock = func(ctx context.Context) (bool, error) { return x.acquire(ctx, 0) }
	}
	// It checks its node by reads, which prove no deadline on an ensemble.
	if a.StatesDeadline() && (!a.OnZooKeeper() || len(m.Servers()) == 1) {
		methods.Until = func() time.Time { return x.last.Load().deadline() }
	}
	if a.Has("stops") {
		methods.Lost = func() <-chan struct{} { return x.last.Load().held.Done() }
	}
	if a.Has("extends") {
		methods.Extend = x.extend
	}
	return methods
}

func (x *mutex) lock(ctx context.Context) error {
	if ok, err := x.acquire(ctx, forever); !ok {
		return cmp.Or(err, ctx.Err())
	}
	return nil
}

func (x *mutex) acquire(ctx context.Context, patience time.Duration) (bool, error) {
	if x.count.Load() > 0 && x.Has("reentrant", "bug-threadblind") {
		x.count.Add(1)
		return true, nil
	}
	if !x.enter(ctx, patience) {
		return false, ctx.Err()
	}
	x.beforeLock(ctx)
	l := x.newLock(x.key, x.lease)
	l.permits = x.permits
	if ok, err := l.acquire(ctx, patience); !ok {
		l.giveUp(ctx)
		x.leave()
		return false, err
	}
	held, stop := l.keep(x.life)
	x.last.Store(&hold{l, held, stop})
	x.afterAcquire(ctx, l)
	x.count.Add(1)
	return true, nil
}

// enter takes the local mutex, if threads share the handle.
func (x *mutex) enter(ctx context.Context, patience time.Duration) bool {
	if !x.Has("threads") {
		return true
	}
	select {
	case x.local <- struct{}{}:
		return true
	default:
		if patience == 0 {
			return false
		}
	}
	select {
	case x.local <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

func (x *mutex) leave() {
	if x.Has("threads") {
		<-x.local
	}
}

func (x *mutex) unlock(ctx context.Context) error {
	h := x.last.Load()
	ctx = context.WithoutCancel(ctx)
	if x.count.Load() == 0 {
		return h.release(ctx)
	}
	if x.count.Add(-1) > 0 {
		if x.Has("bug-innerrelease") {
			return h.release(ctx)
		}
		return nil
	}
	x.beforeRelease(ctx, h.lock)
	h.stop()
	err := h.release(ctx)
	x.leave()
	x.afterRelease(ctx)
	return err
}

func (x *mutex) extend(ctx context.Context) error {
	if ok, err := x.last.Load().renew(ctx); !ok {
		return cmp.Or(err, errLost)
	}
	return nil
}
