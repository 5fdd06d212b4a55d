// Package locker is the part of redislock.Locker and zklock.Locker that does not depend on the server.
//
// A [Backend] obtains a [Grant] from its server and keeps it alive. The [Locker] turns grants into holds: it adds
// contexts, re-entry, final releases and Close. [Handle] adapts a Locker to the catalogue, and mutants.go breaks it on
// purpose; a program runs neither.
package locker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/picklock-dev/picklock/impl"
)

// Backend is the protocol of one kind of server. It is called from many goroutines.
type Backend interface {
	// Acquire obtains the lock. With wait it queues and retries after transient errors; without, it makes one attempt
	// and may return a refusal: ErrTaken or ErrGracePeriod. As soon as ctx ends it returns why it was waiting: a
	// refusal, a transient error, or else the error of ctx. After any error it removes what it may have left on the
	// server, through Runtime.Retry.
	Acquire(ctx context.Context, name string, wait bool) (*Grant, error)
	// Close frees the connections. It is called once, after Runtime.Context has ended. That is after Locker.Close has
	// returned if a Do was still running.
	Close() error
}

// Locker implements the methods of the two public Lockers, which document them.
type Locker struct {
	prefix     string
	runtime    *Runtime
	backend    Backend
	open       context.Context // ends when Close begins
	beginClose context.CancelFunc
	closed     chan struct{}
	closeErr   error

	mutex   sync.Mutex // never held across a wait
	closing bool
	grants  map[*Grant]struct{}
}

// New returns a Locker whose errors begin with prefix, the name of its package.
func New(prefix string, runtime *Runtime, backend Backend) *Locker {
	l := &Locker{
		prefix: prefix, runtime: runtime, backend: backend, closed: make(chan struct{}), grants: map[*Grant]struct{}{},
	}
	l.open, l.beginClose = context.WithCancel(runtime.Context)
	return l
}

// Do runs work under the lock. A release that is merely unconfirmed is no error, because the work was protected.
func (l *Locker) Do(ctx context.Context, name string, work func(context.Context, int64) error) (err error) {
	if work == nil {
		return l.describe("acquire", name, errors.New("work is nil; pass the function to run under the lock"))
	}
	h, err := l.acquire(ctx, request{name: name, wait: true, scoped: true})
	if err != nil {
		return l.describe("acquire", name, err)
	}
	defer func() {
		switch released := h.Release(context.WithoutCancel(ctx)); {
		case !errors.Is(released, impl.ErrLost):
			if errors.Is(err, context.Canceled) && errors.Is(context.Cause(h.Context()), ErrClosed) {
				err = fmt.Errorf("%w: %w", err, ErrClosed)
			}
		case err == nil:
			err = released
		case !errors.Is(err, impl.ErrLost):
			err = fmt.Errorf("%w (%w)", err, released)
		}
	}()
	return work(h.Context(), h.Token())
}

// Acquire waits for the lock. The hold outlives ctx.
func (l *Locker) Acquire(ctx context.Context, name string) (impl.Hold, error) {
	h, err := l.acquire(ctx, request{name: name, wait: true})
	return h, l.describe("acquire", name, err)
}

// TryAcquire makes one attempt. The hold outlives ctx.
func (l *Locker) TryAcquire(ctx context.Context, name string) (impl.Hold, error) {
	h, err := l.acquire(ctx, request{name: name})
	return h, l.describe("acquire", name, err)
}

// Inspect calls read, which is the backend's query, until ctx ends or the Locker closes.
func (l *Locker) Inspect(
	ctx context.Context, name string, read func(ctx context.Context, name string) (impl.Status, error),
) (impl.Status, error) {
	if err := l.checkCall(ctx, name); err != nil {
		return impl.Status{}, l.describe("inspect", name, err)
	}
	reading, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(l.open, cancel)()
	status, err := read(reading, name)
	if err != nil {
		return impl.Status{}, l.describe("inspect", name, cmp.Or(l.interrupted(ctx), err))
	}
	return status, nil
}

type request struct {
	name   string
	wait   bool
	scoped bool // by Do, whose hold ends with its context
}

func (l *Locker) checkCall(ctx context.Context, name string) error {
	if name == "" {
		return errEmptyName
	}
	return l.interrupted(ctx)
}

func (l *Locker) acquire(ctx context.Context, r request) (impl.Hold, error) {
	l.runtime.begin()
	defer l.runtime.end()
	if err := l.checkCall(ctx, r.name); err != nil {
		return nil, err
	}
	key := holdKey{l, r.name}
	// A context can outlive its hold, through context.WithoutCancel. Its caller then queues like any other.
	for outer := l.enclosing(ctx, key); outer != nil; outer = outer.outer {
		h, err := l.admit(ctx, &hold{holdKey: key, grant: outer.grant, outer: outer, scoped: r.scoped})
		if err != ErrReleased {
			return h, err
		}
	}
	for {
		grant, err := l.obtain(ctx, r.name, r.wait)
		if err != nil {
			return nil, err
		}
		h, err := l.admit(ctx, &hold{holdKey: key, grant: grant, scoped: r.scoped})
		if err == nil {
			return h, nil
		}
		grant.discard(r.name)
		if err == ErrClosed {
			return nil, err
		} else if !r.wait {
			return nil, errLateGrant
		}
	}
}

// enclosing returns the hold through which a call with ctx may re-enter, or nil.
func (l *Locker) enclosing(ctx context.Context, key holdKey) *hold {
	if l.runtime.options.NoReentry {
		return nil
	}
	outer, _ := ctx.Value(key).(*hold)
	return outer
}

// obtain calls the backend, until ctx ends or the Locker closes.
func (l *Locker) obtain(ctx context.Context, name string, wait bool) (*Grant, error) {
	waiting, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(l.open, cancel)()
	grant, err := l.backend.Acquire(waiting, name, wait)
	reason := l.interrupted(ctx)
	switch {
	case reason == nil:
		return grant, err
	case err == nil:
		grant.discard(name)
	case err != waiting.Err():
		reason = fmt.Errorf("%w; last error: %w", reason, err)
	}
	return nil, reason
}

func (l *Locker) interrupted(ctx context.Context) error {
	if l.open.Err() != nil {
		return ErrClosed
	}
	return contextError(ctx)
}

// admit gives h its context and adds it to its grant.
func (l *Locker) admit(parent context.Context, h *hold) (impl.Hold, error) {
	if !h.scoped {
		parent = context.WithoutCancel(parent)
	}
	h.ctx, h.cancel = context.WithCancelCause(parent)
	l.mutex.Lock()
	defer l.mutex.Unlock()
	err := ErrClosed
	if !l.closing {
		err = h.grant.join(h)
	}
	if err != nil {
		h.cancel(err)
		return nil, err
	}
	l.grants[h.grant] = struct{}{}
	return h, nil
}

func (l *Locker) forget(g *Grant) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	delete(l.grants, g)
}

func (l *Locker) describe(operation, name string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %s %q: %w", l.prefix, operation, name, err)
}
