package locker_test

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
	"unsafe"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// renewing returns a job that extends its grants by a lease, after each third of it.
func renewing(s *server) *locker.Renewals[*locker.Grant] {
	return locker.NewRenewals(s.runtime, func(grants []*locker.Grant) time.Duration {
		for _, g := range grants {
			g.Extend(time.Now().Add(lease))
		}
		return lease / 3
	})
}

func TestCloseKeepsRenewingARunningDo(t *testing.T) {
	run(t, func(t *testing.T, l *locker.Locker, s *server) {
		result := make(chan error)
		go func() {
			result <- l.Do(t.Context(), "job", func(ctx context.Context, _ int64) error {
				renewing(s).Add(s.latest, s.latest, lease/3)
				<-ctx.Done()
				time.Sleep(5 * lease)
				return nil
			})
		}()
		synctest.Wait()
		began := time.Now()
		if wantError(t, l.Close(), nil); time.Since(began) != lease {
			t.Errorf("Close took %v, want the %v until the hold's deadline", time.Since(began), lease)
		}
		wantError(t, s.runtime.Context.Err(), nil)
		wantError(t, <-result, nil)
		wantTaken(t, s, false)
		wantError(t, s.runtime.Context.Err(), context.Canceled)
	})
}

func TestCloseStopsRenewingWhenOnlyAnAcquireIsLeft(t *testing.T) {
	run(t, func(t *testing.T, l *locker.Locker, s *server) {
		var forgotten impl.Hold
		wantError(t, l.Do(t.Context(), "job", func(ctx context.Context, _ int64) error {
			renewing(s).Add(s.latest, s.latest, lease/3)
			forgotten = acquire(ctx, t, l)
			return l.Close()
		}), nil)
		time.Sleep(time.Until(forgotten.Deadline()) - time.Millisecond)
		wantError(t, s.runtime.Context.Err(), nil)
		time.Sleep(2 * time.Millisecond)
		wantError(t, s.runtime.Context.Err(), context.Canceled)
		wantError(t, forgotten.Release(t.Context()), impl.ErrLost)
	})
}

func TestRenewalsRunOnlyForLiveGrants(t *testing.T) {
	run(t, func(t *testing.T, _ *locker.Locker, s *server) {
		calls := make(chan []int, 10)
		job := locker.NewRenewals(s.runtime, func(holds []int) time.Duration {
			calls <- holds
			time.Sleep(time.Second)
			return time.Hour
		})
		add := func(n int, due time.Duration) *locker.Grant {
			g := s.runtime.NewGrant(int64(n), time.Now().Add(lease), nil)
			job.Add(g, n, due)
			return g
		}
		began := time.Now()
		want := func(at time.Duration, holds ...int) {
			t.Helper()
			if got := <-calls; !slices.Equal(got, holds) || time.Since(began).Round(time.Millisecond) != at {
				t.Errorf("renewed %v after %v, want %v after %v", got, time.Since(began), holds, at)
			}
		}
		first := add(1, 2*time.Second)
		add(2, time.Second)
		want(time.Second, 1, 2)
		first.Lose(errDown)
		add(3, 0) // while the job runs
		want(2*time.Second, 2, 3)
		if time.Sleep(2 * time.Hour); len(calls) > 0 || len(job.Holds()) > 0 {
			t.Error("expired grants are still renewed")
		}
	})
}

func TestWithoutReentry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, _ := start(t, locker.Production(), locker.Options{NoReentry: true})
		outer := acquire(t.Context(), t, l)
		_, err := l.TryAcquire(outer.Context(), "job")
		wantError(t, err, locker.ErrTaken)
		time.AfterFunc(time.Second, func() { _ = outer.Release(t.Context()) })
		if next := acquire(context.WithoutCancel(outer.Context()), t, l); next.Token() != 2 {
			t.Errorf("token %d, want 2", next.Token())
		}
	})
}

// recorder keeps the messages about the lock "job".
type recorder struct {
	slog.Handler
	mutex    sync.Mutex
	messages []string
}

func (r *recorder) Enabled(context.Context, slog.Level) bool { return true }

func (r *recorder) Handle(_ context.Context, record slog.Record) error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for attr := range record.Attrs {
		if attr.Equal(slog.String("lock", "job")) {
			r.messages = append(r.messages, record.Message)
		}
	}
	return nil
}

func TestLoggerReportsEachTroubleOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := &recorder{}
		l, s := start(t, locker.Production(), locker.Options{Logger: slog.New(log)})
		wantError(t, acquire(t.Context(), t, l).Release(t.Context()), nil)
		h := acquire(t.Context(), t, l)
		s.down.Store(true)
		s.latest.RenewalFailed(errDown)
		s.latest.RenewalFailed(errDown)
		time.Sleep(2 * lease)
		wantError(t, h.Release(t.Context()), impl.ErrLost)
		time.Sleep(lease)
		synctest.Wait()
		want := []string{"lock renewal failed, retrying", "lock lost", "lock release failed, retrying"}
		if !slices.Equal(log.messages, want) {
			t.Errorf("logged %q, want %q", log.messages, want)
		}
	})
}

// laptop is a clock whose wall reading can run ahead of its monotonic one.
type laptop struct {
	clockwork.Clock
	base, began time.Time
	ahead       atomic.Int64
	suspended   atomic.Bool
}

func (c *laptop) Suspended() bool { return c.suspended.Load() }

func (c *laptop) Now() time.Time {
	type layout struct {
		wall      uint64
		monotonic int64
	}
	ahead := c.ahead.Load()
	now := c.base.Add(time.Since(c.began) + time.Duration(ahead))
	(*layout)(unsafe.Pointer(&now)).monotonic -= ahead // package time has no way to make such a value
	return now
}

func TestHoldNoticesASuspension(t *testing.T) {
	base := time.Now() // a bubble's readings have no monotonic part
	for _, suspended := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			env := locker.Production()
			clock := &laptop{Clock: env.Clock, base: base, began: time.Now()}
			env.Clock = clock
			r := locker.NewRuntime(env, locker.Options{})
			asked, unasked := r.NewGrant(1, clock.Now().Add(lease), nil), r.NewGrant(2, clock.Now().Add(lease), nil)
			clock.ahead.Store(int64(time.Hour))
			clock.suspended.Store(suspended)
			if lost := !asked.Extend(clock.Now().Add(lease)); lost != suspended {
				t.Errorf("suspended: %v, but lost at once: %v", suspended, lost)
			}
			if lost := r.Await(t.Context(), unasked.Context().Done(), 2*time.Second); lost != suspended {
				t.Errorf("suspended: %v, but lost by the timer: %v", suspended, lost)
			}
		})
	}
	if locker.Production().Clock.(interface{ Suspended() bool }).Suspended() {
		t.Error("the real clock reports a suspension")
	}
}

func TestInspectEndsWithClose(t *testing.T) {
	run(t, func(t *testing.T, l *locker.Locker, _ *server) {
		time.AfterFunc(time.Second, func() { _ = l.Close() })
		_, err := l.Inspect(t.Context(), "job", func(ctx context.Context, _ string) (impl.Status, error) {
			<-ctx.Done()
			return impl.Status{}, ctx.Err()
		})
		wantError(t, err, locker.ErrClosed)
	})
}
