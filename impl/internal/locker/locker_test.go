package locker_test

import (
	"context"
	"errors"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
)

const lease = 10 * time.Second

var errDown = errors.New("the server is down")

// server is a backend with one lock, which it never renews.
type server struct {
	runtime *locker.Runtime
	slot    chan struct{}
	latest  *locker.Grant
	token   int64
	down    atomic.Bool
}

func (s *server) Acquire(ctx context.Context, _ string, wait bool) (*locker.Grant, error) {
	if !wait && s.taken() {
		return nil, locker.ErrTaken
	}
	select {
	case s.slot <- struct{}{}:
	case <-ctx.Done():
		if s.down.Load() {
			return nil, errDown
		}
		return nil, ctx.Err()
	}
	s.token++
	s.latest = s.runtime.NewGrant(s.token, time.Now().Add(lease), func(context.Context) (bool, error) {
		if s.down.Load() {
			return true, errDown
		}
		<-s.slot
		return false, nil
	})
	return s.latest, nil
}

func (s *server) Close() error { return nil }
func (s *server) taken() bool  { return len(s.slot) > 0 }

func start(t *testing.T, env impl.Environment, options locker.Options) (*locker.Locker, *server) {
	s := &server{runtime: locker.NewRuntime(env, options), slot: make(chan struct{}, 1)}
	l := locker.New("test", s.runtime, s)
	t.Cleanup(func() { _ = l.Close() })
	return l, s
}

func run(t *testing.T, test func(*testing.T, *locker.Locker, *server)) {
	synctest.Test(t, func(t *testing.T) {
		l, s := start(t, locker.Production(), locker.Options{})
		test(t, l, s)
	})
}

func acquire(ctx context.Context, t *testing.T, l *locker.Locker) impl.Hold {
	t.Helper()
	h, err := l.Acquire(ctx, "job")
	wantError(t, err, nil)
	return h
}

func wantError(t *testing.T, err error, targets ...error) {
	t.Helper()
	for _, target := range targets {
		if !errors.Is(err, target) {
			t.Fatalf("got the error %v, want %v", err, target)
		}
	}
}

func wantTaken(t *testing.T, s *server, want bool) {
	t.Helper()
	if synctest.Wait(); s.taken() != want {
		t.Fatalf("the lock is taken: %v, want %v", !want, want)
	}
}

func TestHoldOutlivesTheContextOfAcquire(t *testing.T) {
	run(t, func(t *testing.T, l *locker.Locker, s *server) {
		ctx, cancel := context.WithCancel(context.WithValue(t.Context(), s, "value"))
		h := acquire(ctx, t, l)
		if cancel(); h.Context().Err() != nil || h.Context().Value(s) != "value" {
			t.Error("the hold's context has ended, or lacks the caller's value")
		}
		wantError(t, h.Release(h.Context()), nil)
		wantError(t, context.Cause(h.Context()), locker.ErrReleased)
		acquire(t.Context(), t, l)
		wantError(t, h.Release(t.Context()), nil)
		wantTaken(t, s, true)
	})
}

func TestDoKeepsTheLockUntilCancelledWorkReturns(t *testing.T) {
	run(t, func(t *testing.T, l *locker.Locker, s *server) {
		ctx, cancel := context.WithCancel(t.Context())
		wantError(t, l.Do(ctx, "job", func(ctx context.Context, _ int64) error {
			cancel()
			wantTaken(t, s, true)
			return ctx.Err()
		}), context.Canceled)
		wantTaken(t, s, false)
	})
}

func TestDoReleasesWhenWorkDoesNotReturn(t *testing.T) {
	run(t, func(t *testing.T, l *locker.Locker, s *server) {
		for want, exit := range map[any]func(){"boom": func() { panic("boom") }, nil: runtime.Goexit} {
			recovered := make(chan any)
			go func() {
				defer func() { recovered <- recover() }()
				_ = l.Do(t.Context(), "job", func(context.Context, int64) error { exit(); return nil })
			}()
			if got := <-recovered; got != want {
				t.Errorf("recovered %v, want %v", got, want)
			}
			wantTaken(t, s, false)
		}
	})
}

func TestDoReportsALoss(t *testing.T) {
	run(t, func(t *testing.T, l *locker.Locker, s *server) {
		for _, result := range []error{nil, errors.New("the work failed")} {
			err := l.Do(t.Context(), "job", func(ctx context.Context, _ int64) error {
				began := time.Now()
				s.latest.Extend(began.Add(2 * lease))
				s.latest.RenewalFailed(errDown)
				if <-ctx.Done(); time.Since(began) != 2*lease || s.latest.Extend(began.Add(3*lease)) {
					t.Errorf("lost after %v, or extended after the loss", time.Since(began))
				}
				wantError(t, context.Cause(ctx), impl.ErrLost, errDown)
				for _, ctx := range []context.Context{ctx, context.WithoutCancel(ctx)} {
					_, err := l.Acquire(ctx, "job")
					wantError(t, err, impl.ErrLost)
				}
				return result
			})
			if wantError(t, err, impl.ErrLost); result != nil {
				wantError(t, err, result)
			}
		}
	})
}

type lateTimers struct{ clockwork.Clock }

func (c lateTimers) AfterFunc(d time.Duration, f func()) clockwork.Timer {
	return c.Clock.AfterFunc(d+time.Hour, f)
}

func TestErrDoesNotWaitForTheTimer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		env := locker.Production()
		env.Clock = lateTimers{env.Clock}
		l, _ := start(t, env, locker.Options{})
		h := acquire(t.Context(), t, l)
		time.Sleep(lease)
		wantError(t, h.Context().Err(), context.Canceled)
	})
}

func TestReentry(t *testing.T) {
	run(t, func(t *testing.T, l *locker.Locker, s *server) {
		outer := acquire(t.Context(), t, l)
		inner := acquire(outer.Context(), t, l)
		stale := context.WithoutCancel(inner.Context())
		_, err := l.TryAcquire(inner.Context(), "another name")
		wantError(t, err, locker.ErrTaken)
		wantError(t, inner.Release(t.Context()), nil)
		wantError(t, inner.Release(t.Context()), nil)
		_, err = l.Acquire(inner.Context(), "job")
		wantError(t, err, context.Canceled, locker.ErrReleased)

		last := acquire(stale, t, l) // through outer
		wantError(t, outer.Release(t.Context()), nil)
		wantTaken(t, s, true)
		_, err = l.TryAcquire(stale, "job")
		wantError(t, err, locker.ErrTaken)
		wantError(t, last.Release(t.Context()), nil)
		if next := acquire(stale, t, l); inner.Token() != 1 || last.Token() != 1 || next.Token() != 2 {
			t.Errorf("tokens %d, %d, %d, want 1, 1, 2", inner.Token(), last.Token(), next.Token())
		}
	})
}

func TestFailedReleaseIsFinalAndRetried(t *testing.T) {
	run(t, func(t *testing.T, l *locker.Locker, s *server) {
		h := acquire(t.Context(), t, l)
		s.down.Store(true)
		wantError(t, h.Release(t.Context()), errDown)
		wantError(t, s.latest.Context().Err(), context.Canceled)
		ctx, cancel := context.WithTimeout(t.Context(), 2*lease)
		defer cancel()
		_, err := l.Acquire(ctx, "job")
		wantError(t, err, context.DeadlineExceeded, errDown)
		s.down.Store(false)
		time.Sleep(time.Second)
		wantTaken(t, s, false)
		wantError(t, h.Release(t.Context()), nil)

		wantError(t, l.Do(t.Context(), "job", func(context.Context, int64) error { s.down.Store(true); return nil }), nil)
		if l.Close() == nil {
			t.Error("Close does not report the unconfirmed release")
		}
	})
}

func TestCloseWaitsForHolders(t *testing.T) {
	run(t, func(t *testing.T, l *locker.Locker, s *server) {
		results := make(chan error, 2)
		for range 2 { // a holder and a waiter
			go func() {
				results <- l.Do(t.Context(), "job", func(ctx context.Context, _ int64) error {
					<-ctx.Done()
					time.Sleep(lease / 2)
					return ctx.Err()
				})
			}()
		}
		synctest.Wait()
		began := time.Now()
		if wantError(t, l.Close(), nil); time.Since(began) != lease/2 || s.taken() {
			t.Errorf("Close took %v, and the lock is taken: %v", time.Since(began), s.taken())
		}
		wantError(t, <-results, locker.ErrClosed)
		wantError(t, <-results, locker.ErrClosed)
		_, err := l.TryAcquire(t.Context(), "job")
		wantError(t, err, locker.ErrClosed)
	})
}

func TestCloseOutwaitsAForgottenHold(t *testing.T) {
	run(t, func(t *testing.T, l *locker.Locker, _ *server) {
		h := acquire(t.Context(), t, l)
		if wantError(t, l.Close(), nil); !time.Now().Equal(h.Deadline()) {
			t.Errorf("Close returned %v after the deadline", time.Since(h.Deadline()))
		}
		wantError(t, h.Release(t.Context()), impl.ErrLost)
	})
}

func TestCallHandsOverALateResult(t *testing.T) {
	run(t, func(t *testing.T, _ *locker.Locker, s *server) {
		late := make(chan int)
		_, err := locker.Call(t.Context(), s.runtime, time.Second,
			func() (int, error) { time.Sleep(time.Minute); return 7, nil }, func(n int, _ error) { late <- n })
		if wantError(t, err, locker.ErrNoReply); <-late != 7 {
			t.Error("the late result is wrong")
		}
	})
}

func TestBadInput(t *testing.T) {
	run(t, func(t *testing.T, l *locker.Locker, _ *server) {
		if h, err := l.Acquire(t.Context(), ""); h != nil || err == nil || l.Do(t.Context(), "job", nil) == nil {
			t.Error("an empty name or nil work was accepted")
		}
	})
	env := locker.Production()
	wantError(t, locker.CheckEnvironment("test", env, locker.NeedRuntime), nil)
	env.Clock, env.Redises = nil, []impl.Redis{nil}
	err := locker.CheckEnvironment("test", env, locker.NeedRuntime|locker.NeedRedises)
	if err == nil || !strings.Contains(err.Error(), "Clock") || !strings.Contains(err.Error(), "Redises") {
		t.Errorf("got %v, want an error that names Clock and Redises", err)
	}
}
