package redislock

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"
)

// slowRelease delays the next release script, as a connection does that has gone silent.
type slowRelease struct{ armed atomic.Bool }

func (*slowRelease) DialHook(next redis.DialHook) redis.DialHook { return next }

func (*slowRelease) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (s *slowRelease) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		if strings.Contains(cmd.String(), " "+defaultPrefix+" ") && s.armed.Swap(false) {
			time.Sleep(3 * time.Second)
			return errors.New("no reply")
		}
		return next(ctx, cmd)
	}
}

func lockerWithSlowRelease(l *link, options ...Option) *Locker {
	client, slow := l.client(0), new(slowRelease)
	client.AddHook(slow)
	slow.armed.Store(true)
	return newLocker(l.t, client, options...)
}

func TestLoneCallerGetsErrGracePeriodDespiteItsLeftover(t *testing.T) {
	withGraceLink(t, func(t *testing.T, g *graceLink) {
		locks := lockerWithSlowRelease(g.link, WithGrace(testGrace))
		for call := range 20 {
			if _, err := locks.TryAcquire(t.Context(), "job"); !errors.Is(err, ErrGracePeriod) {
				t.Fatalf("call %d: got %v, want ErrGracePeriod", call, err)
			}
			if call == 0 {
				synctest.Wait() // the cleanup is the release that hangs
			}
		}
	})
}

func TestTryAcquirePassesItsOwnLeftover(t *testing.T) {
	for name, leave := range map[string]func(t *testing.T, locks, rival *Locker){
		"of a failed release": func(t *testing.T, locks, _ *Locker) {
			if mustAcquire(t, locks, "job").Release(t.Context()) == nil {
				t.Fatal("the release has succeeded")
			}
		},
		"of a cancelled waiter": func(t *testing.T, locks, rival *Locker) {
			hold := mustAcquire(t, rival, "job")
			ctx, cancel := context.WithCancel(t.Context())
			time.AfterFunc(100*time.Millisecond, cancel)
			_, _ = locks.Acquire(ctx, "job")
			synctest.Wait()
			if _, err := locks.TryAcquire(t.Context(), "job"); !errors.Is(err, ErrTaken) {
				t.Fatalf("beside a rival: got %v, want ErrTaken", err)
			}
			succeed(t, hold.Release(t.Context())) // hands the lock to the waiter that has gone
		},
	} {
		t.Run(name, func(t *testing.T) {
			withLink(t, func(t *testing.T, l *link) {
				locks := lockerWithSlowRelease(l)
				leave(t, locks, newLocker(t, l.beside().client(0)))
				if !l.Exists("picklock:{job}") {
					t.Fatal("no key was left")
				}
				hold, err := locks.TryAcquire(t.Context(), "job")
				succeed(t, err)
				time.Sleep(5 * time.Second) // the cleanup must spare the new key
				succeed(t, hold.Release(t.Context()))
			})
		})
	}
}
