package redislock

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
	"unsafe"
	"weak"

	"github.com/redis/go-redis/v9"
)

// failingHook fails each request while it is down.
type failingHook struct {
	*slowRelease

	down *atomic.Bool
}

func (h failingHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		if h.down.Load() {
			return errors.New("no reply")
		}
		return next(ctx, cmd)
	}
}

// trackedNames tells which calls are still in memory, since each keeps its name.
type trackedNames []weak.Pointer[byte]

func (n *trackedNames) next() string {
	name := fmt.Sprintf("order-%032d", len(*n)) // too long to share an allocation
	*n = append(*n, weak.Make(unsafe.StringData(name)))
	return name
}

func (n *trackedNames) alive() (count int) {
	synctest.Wait()
	runtime.GC()
	for _, name := range *n {
		if name.Value() != nil {
			count++
		}
	}
	return count
}

func TestFailedCallsLeaveBoundedMemory(t *testing.T) {
	const lease, limit = 100 * time.Millisecond, 1000
	withLink(t, func(t *testing.T, l *link) {
		client, down := l.client(0), new(atomic.Bool)
		client.AddHook(failingHook{down: down})
		locks := newLocker(t, client, WithLease(lease))
		var names trackedNames
		down.Store(true)
		for range 3 * limit {
			_, _ = locks.TryAcquire(t.Context(), names.next())
			synctest.Wait()
		}
		if n := names.alive(); n != 2*limit {
			t.Errorf("%d calls are kept; want %d that are retried and as many that were given up", n, limit)
		}
		time.Sleep(2 * lease)
		if n := names.alive(); n != limit {
			t.Errorf("%d calls are kept after the retries, want %d", n, limit)
		}
		time.Sleep(lease)
		down.Store(false)
		hold, err := locks.TryAcquire(t.Context(), "job")
		succeed(t, err)
		succeed(t, hold.Release(t.Context()))
		if n := names.alive(); n != 0 {
			t.Errorf("%d calls are kept after their keys have expired", n)
		}
	})
}

// delayCleanups makes each cleanup of the client take so long, and counts them.
func delayCleanups(client *redis.Client, delay time.Duration) *atomic.Int64 {
	cleanups := new(atomic.Int64)
	client.AddHook(stepHook{step: func(cmd redis.Cmder, replied bool) {
		if !replied && isRelease(cmd) {
			cleanups.Add(1)
			time.Sleep(delay)
		}
	}})
	return cleanups
}

// Each cleanup hangs, as it does when it waits for a connection behind thousands of others.
func TestCleanupsInProgressAreBounded(t *testing.T) {
	const limit = 2000
	withLink(t, func(t *testing.T, l *link) {
		client, down := l.client(0), new(atomic.Bool)
		cleanups := delayCleanups(client, time.Second)
		client.AddHook(failingHook{down: down})
		locks := newLocker(t, opaque{client}, WithLease(time.Second)) // it cannot see the pool, so it sends all at once
		down.Store(true)
		fail := func(calls int) (sent int64) {
			cleanups.Store(0)
			for range calls {
				_, _ = locks.TryAcquire(t.Context(), "job")
			}
			synctest.Wait()
			return cleanups.Load()
		}
		if n := fail(limit + 100); n != limit {
			t.Errorf("%d cleanups are in progress, want %d", n, limit)
		}
		time.Sleep(5 * time.Second)
		if n := fail(1); n != 1 {
			t.Errorf("a later call got %d cleanups, want 1", n)
		}
	})
}

func TestWaitersThatSurvivedAnOutageLeaveTheQueue(t *testing.T) {
	const waiters = 2100
	withLink(t, func(t *testing.T, l *link) {
		client, down := l.client(0), new(atomic.Bool)
		cleanups := delayCleanups(client, 100*time.Millisecond) // so all are in progress at once
		client.AddHook(failingHook{down: down})
		_, err := newLocker(t, l.client(0)).Acquire(t.Context(), "job")
		succeed(t, err)
		locks := newLocker(t, opaque{client})
		ctx, cancel := context.WithCancel(t.Context())
		for range waiters {
			go func() { _, _ = locks.Acquire(ctx, "job") }()
		}
		time.Sleep(time.Second / 2)
		down.Store(true)
		time.Sleep(time.Second)
		cancel()
		synctest.Wait()
		if n := cleanups.Load(); n != waiters {
			t.Errorf("%d of %d waiters have a cleanup", n, waiters)
		}
	})
}

func TestCloseDropsFailedCalls(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		client, down := l.client(0), new(atomic.Bool)
		client.AddHook(failingHook{down: down})
		locks := newLocker(t, client)
		down.Store(true)
		var names trackedNames
		_, _ = locks.TryAcquire(t.Context(), names.next())
		time.Sleep(defaultLease + time.Second) // its cleanup gives up, while those of the next two go on
		_, _ = locks.TryAcquire(t.Context(), names.next())
		_, _ = locks.Acquire(within(t, time.Millisecond), names.next())
		before := names.alive()
		_ = locks.Close()
		if after := names.alive(); before != 3 || after != 0 {
			t.Errorf("%d calls are kept before Close and %d after it, want 3 and 0", before, after)
		}
		runtime.KeepAlive(locks)
	})
}
