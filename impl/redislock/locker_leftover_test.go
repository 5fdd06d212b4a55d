package redislock

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync"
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

// isRelease recognizes the release script by its number of arguments: the ID, a TTL, the tombstone and two more.
func isRelease(cmd redis.Cmder) bool {
	args := cmd.Args()
	return len(args) > 3 && fmt.Sprint(args[2]) == strconv.Itoa(len(args)-3-5) && args[len(args)-2] == defaultPrefix
}

func (s *slowRelease) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		if isRelease(cmd) && s.armed.Swap(false) {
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

// stepHook calls step before each request is sent, and before its reply is returned.
type stepHook struct {
	*slowRelease

	step func(cmd redis.Cmder, replied bool)
}

func (h stepHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		h.step(cmd, false)
		defer h.step(cmd, true)
		return next(ctx, cmd)
	}
}

// lockerWithSteps has loaded its scripts before the first step.
func lockerWithSteps(l *link, step func(cmd redis.Cmder, replied bool)) *Locker {
	client := l.client(0)
	locks := newLocker(l.t, client)
	succeed(l.t, mustAcquire(l.t, locks, "job").Release(l.t.Context()))
	client.AddHook(stepHook{step: step})
	return locks
}

func TestLoneCallerIsNeverRefusedAfterItsContextEnded(t *testing.T) {
	const steps = 6 // two for each request, and one before each of the two calls
	for seed := range uint64(20 * steps) {
		withLink(t, func(t *testing.T, l *link) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			var mutex sync.Mutex
			random, left := rand.New(rand.NewPCG(seed, 0)), int(seed%steps)
			delays := []time.Duration{0, 0, time.Millisecond, 50 * time.Millisecond}
			step := func(redis.Cmder, bool) {
				mutex.Lock()
				delay := delays[random.IntN(len(delays))]
				if left == 0 {
					cancel()
				}
				left--
				mutex.Unlock()
				time.Sleep(delay)
			}
			locks := lockerWithSteps(l, step)
			acquire := locks.Acquire
			if seed/steps%2 == 0 {
				acquire = locks.TryAcquire
			}
			step(nil, false)
			if hold, err := acquire(ctx, "job"); err == nil {
				step(nil, false)
				if err := hold.Release(ctx); errors.Is(err, ErrLost) {
					t.Errorf("seed %d: %v", seed, err)
				}
			}
			hold, err := locks.TryAcquire(t.Context(), "job")
			if err != nil {
				t.Fatalf("seed %d: the next call got %v", seed, err)
			}
			time.Sleep(time.Second) // no cleanup may take the new key
			succeed(t, hold.Release(t.Context()))
		})
	}
}

// The reply to the first attempt takes 4 s, so a second one wins. The late reply then arrives during the release.
func TestLateReplyDoesNotOvertakeTheRelease(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		var acquired, released atomic.Bool
		locks := lockerWithSteps(l, func(cmd redis.Cmder, replied bool) {
			if isRelease(cmd) && !replied && released.CompareAndSwap(false, true) {
				time.Sleep(time.Second)
			} else if !isRelease(cmd) && replied && acquired.CompareAndSwap(false, true) {
				time.Sleep(4 * time.Second)
			}
		})
		succeed(t, locks.Do(t.Context(), "job", func(context.Context, int64) error {
			time.Sleep(200 * time.Millisecond)
			return nil
		}))
	})
}

// Goroutines that share a Locker are each other's rivals, also while one of them releases.
func TestRefusalBesideOwnHoldsIsErrTaken(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		locks := lockerWithSteps(l, func(redis.Cmder, bool) { time.Sleep(time.Millisecond) })
		l.scripts.Store(0)
		var granted, refused atomic.Int64
		var callers sync.WaitGroup
		for i := range 8 {
			callers.Go(func() {
				for range 30 {
					time.Sleep(time.Duration(i) * 300 * time.Microsecond)
					hold, err := locks.TryAcquire(t.Context(), "job")
					if err == nil {
						granted.Add(1)
						err = hold.Release(t.Context())
					}
					if errors.Is(err, ErrTaken) {
						refused.Add(1)
					} else if err != nil {
						t.Error(err)
					}
				}
			})
		}
		callers.Wait()
		grants, refusals := granted.Load(), refused.Load()
		if requests := l.scripts.Load(); refusals == 0 || requests != 2*grants+refusals {
			t.Errorf("%d grants and %d refusals took %d requests", grants, refusals, requests)
		}
	})
}

// Before each attempt of one call, another call takes the lock and leaves its release behind. That hold was a real
// rival, so the first call must get ErrTaken instead of removing one such leftover after another.
func TestHoldReleasedDuringATryIsARival(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		var locks *Locker
		var nested atomic.Bool
		locks = lockerWithSteps(l, func(cmd redis.Cmder, replied bool) {
			switch {
			case replied:
			case isRelease(cmd):
				time.Sleep(time.Millisecond)
			case len(cmd.Args()) > 5 && nested.CompareAndSwap(false, true): // an attempt, and no lookup
				defer nested.Store(false)
				if hold, err := locks.TryAcquire(t.Context(), "job"); err == nil {
					_ = hold.Release(within(t, time.Microsecond))
				}
			}
		})
		if _, err := locks.TryAcquire(t.Context(), "job"); !errors.Is(err, ErrTaken) {
			t.Errorf("got %v, want ErrTaken", err)
		}
	})
}

func TestLeftoversDoNotProlongARefusal(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		var stalled atomic.Bool
		var others atomic.Int64
		locks := lockerWithSteps(l, func(cmd redis.Cmder, replied bool) {
			if !isRelease(cmd) {
				others.Add(1)
			} else if !replied && stalled.Load() {
				time.Sleep(time.Second)
			}
		})
		hold := mustAcquire(t, locks, "job")
		ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
		defer cancel()
		stalled.Store(true)
		var waiters sync.WaitGroup
		for range 8 {
			waiters.Go(func() { _, _ = locks.Acquire(ctx, "job") })
		}
		waiters.Wait()
		others.Store(0)
		_, err := locks.TryAcquire(t.Context(), "job")
		// Two attempts and two lookups, of which one loads its script. Each request has two steps.
		if steps := others.Load(); !errors.Is(err, ErrTaken) || steps > 10 {
			t.Errorf("got %v after %d steps", err, steps)
		}
		stalled.Store(false)
		succeed(t, hold.Release(t.Context()))
	})
}
