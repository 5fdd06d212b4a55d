package corpus

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
	"github.com/picklock-dev/picklock/sim"
)

// The designs of this file put client-side machinery in front of bareLock.

// Their safeguards.
const (
	guardFreed       = "an error frees the local guard"
	tokenTakenFirst  = "a release takes its token before it sends"
	breakerCloses    = "the circuit breaker closes again"
	failsClosed      = "an open circuit breaker grants nothing"
	attemptCancelled = "a cancelled Lock ends its attempts"
	idempotentSet    = "a resent acquire recognizes its own token"
)

// newBareGuarded lets one goroutine of a process at a time ask the server. They may share the handle.
func newBareGuarded(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l, guard := newBareLock(m, lacks), make(chan struct{}, 1)
	var mu sync.Mutex
	var held string
	swap := func(token string) (previous string) {
		mu.Lock()
		defer mu.Unlock()
		previous, held = held, token
		return previous
	}
	return picklock.Mutex{
		Lock: func(ctx context.Context) error {
			select {
			case guard <- struct{}{}:
			case <-ctx.Done():
				return ctx.Err()
			}
			err := l.polling(l.try)(ctx)
			if err == nil {
				swap(l.token)
			}
			if err == nil || ctx.Err() != nil || !lacks(guardFreed) {
				<-guard
			}
			return err
		},
		Unlock: func(ctx context.Context) error {
			token := swap("")
			err := l.release(ctx, token)
			if err != nil {
				mu.Lock()
				held = cmp.Or(held, token) // for a repeated release
				mu.Unlock()
			} else if lacks(tokenTakenFirst) {
				swap("")
			}
			return err
		},
	}
}

// breakerOpen is for how long newBareBreaker sends nothing after an error.
const breakerOpen = 10 * time.Second

// newBareBreaker has a circuit breaker.
func newBareBreaker(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	var opened time.Time
	mutex := l.mutex()
	mutex.Lock = l.polling(func(ctx context.Context) (bool, error) {
		switch {
		case opened.IsZero():
		case lacks(failsClosed):
			return true, nil
		case lacks(breakerCloses), time.Since(opened) < breakerOpen:
			return false, errors.New("the circuit breaker is open")
		}
		won, err := l.try(ctx)
		if err != nil {
			opened = time.Now()
		}
		return won, err
	})
	return mutex
}

// retryPause is how long the next two designs sleep after an error, before they retry once.
const retryPause = 8 * time.Second

// newBareSleeping keeps its sleep to itself.
func newBareSleeping(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	return newBareLock(m, lacks).retrying(func() {})
}

// newBareBackingOff reports its sleep, as the Python shim does for redis-py.
func newBareBackingOff(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	return newBareLock(m, lacks).retrying(func() { sim.CurrentProxy().BackOff(retryPause) })
}

func (l *bareLock) retrying(beforeSleep func()) picklock.Mutex {
	mutex := l.mutex()
	mutex.Lock = l.polling(func(ctx context.Context) (bool, error) {
		if won, err := l.try(ctx); err == nil {
			return won, nil
		}
		if beforeSleep(); !sleepUnlessDone(ctx, retryPause) {
			return false, ctx.Err()
		}
		return l.try(ctx)
	})
	return mutex
}

// newBareChatty sends a request that is no part of the lock after each acquire.
func newBareChatty(request ...any) maker {
	return func(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
		l := newBareLock(m, lacks)
		mutex := l.mutex()
		mutex.Lock = func(ctx context.Context) error {
			err := l.polling(l.try)(ctx)
			if err == nil {
				l.db.Do(ctx, request...)
			}
			return err
		}
		return mutex
	}
}

// newBareAsync makes its attempts on a goroutine, so that Lock can return when its context ends.
func newBareAsync(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	mutex := l.mutex()
	mutex.Lock = func(ctx context.Context) error {
		call, attempting, done := *l, ctx, make(chan error, 1)
		if call.prefix = rand.Text(); lacks(attemptCancelled) {
			attempting = l.running
		}
		go func() { done <- call.polling(call.try)(attempting) }()
		select {
		case <-ctx.Done():
			return ctx.Err()
		case err := <-done:
			l.token = call.token
			return err
		}
	}
	return mutex
}

// newBareIdempotent is for a client that resends a request whose reply was lost.
func newBareIdempotent(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	mutex := l.mutex()
	mutex.Lock = l.polling(func(ctx context.Context) (bool, error) {
		won, err := l.try(ctx)
		if won || err != nil || lacks(idempotentSet) {
			return won, err
		}
		if err = l.prolong(ctx, l.token); errors.Is(err, errNotOwner) {
			return false, nil
		}
		return err == nil, err
	})
	return mutex
}

// newBareRelayed sends all commands from a goroutine that the first one starts, as rueidis does.
func newBareRelayed(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	l.db.AddHook(relayHook{l.running})
	return l.mutex()
}

type relayHook struct{ running context.Context }

func (relayHook) DialHook(next redis.DialHook) redis.DialHook { return next }

func (relayHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (h relayHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	work := make(chan func())
	start := sync.OnceFunc(func() {
		go func() {
			for {
				select {
				case send := <-work:
					send()
				case <-h.running.Done():
					return
				}
			}
		}()
	})
	return func(ctx context.Context, cmd redis.Cmder) error {
		start()
		done := make(chan error, 1)
		work <- func() { done <- next(ctx, cmd) }
		return <-done
	}
}
