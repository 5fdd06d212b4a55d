package zklock_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl/zklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

func newLocker(t *testing.T, address string, options ...zklock.Option) *zklock.Locker {
	t.Helper()
	locks, err := zklock.Connect([]string{address}, options...)
	must(t, err)
	t.Cleanup(func() { _ = locks.Close() })
	return locks
}

func wantError(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Errorf("got the error %v, want %v", got, want)
	}
}

func noWork(context.Context, int64) error { return nil }

func awaitChildren(t *testing.T, conn *zk.Conn, path string, count int) {
	t.Helper()
	realserver.Await(t, fmt.Sprintf("%d children of %s", count, path), func() bool {
		_, stat, err := conn.Exists(path)
		return err == nil && int(stat.NumChildren) == count
	})
}

func awaitRemoval(t *testing.T, conn *zk.Conn, path string) {
	t.Helper()
	realserver.Await(t, "the removal of "+path, func() bool {
		exists, _, err := conn.Exists(path)
		return err == nil && !exists
	})
}

func awaitGoroutines(t *testing.T, count int) {
	t.Helper()
	realserver.Await(t, "goroutines to end", func() bool { return runtime.NumGoroutine() <= count })
}

func TestLockerCalls(t *testing.T) {
	onEachServer(t, func(t *testing.T, address string) {
		locks := newLocker(t, address)
		must(t, locks.Do(t.Context(), "a/b", func(ctx context.Context, outer int64) error {
			_, err := locks.TryAcquire(t.Context(), "a/b")
			wantError(t, err, zklock.ErrTaken)
			must(t, locks.Do(ctx, "a", noWork))
			return locks.Do(ctx, "/a/b", func(_ context.Context, inner int64) error {
				if inner != outer {
					t.Errorf("the re-entry has the token %d, want %d", inner, outer)
				}
				return nil
			})
		}))
		for _, name := range []string{"a//b", "a/", "//a", "..", "a\x00"} {
			wantError(t, locks.Do(t.Context(), name, noWork), zk.ErrInvalidPath)
		}
		for _, name := range []string{"", "/", strings.Repeat("a", 1<<20)} {
			if locks.Do(t.Context(), name, noWork) == nil {
				t.Errorf("the name %.9q was accepted", name)
			}
		}

		hold, err := locks.TryAcquire(t.Context(), "a/b")
		must(t, err)
		conn, _ := connect(t, address)
		names, _, err := conn.Children("/a/b")
		must(t, err)
		must(t, conn.Delete("/a/b/"+names[0], -1))
		wantError(t, hold.Release(t.Context()), zklock.ErrLost)

		must(t, locks.Close())
		wantError(t, locks.Do(t.Context(), "a", noWork), zklock.ErrClosed)
	})
}

func TestLockerCredentials(t *testing.T) {
	onEachServer(t, func(t *testing.T, address string) {
		private := zklock.WithACL(zk.AuthACL(zk.PermAll)...)
		owner := newLocker(t, address, private, zklock.WithAuth("digest", []byte("app:right")))
		stranger := newLocker(t, address, private, zklock.WithAuth("digest", []byte("app:wrong")))
		must(t, owner.Do(t.Context(), "job", func(ctx context.Context, _ int64) error {
			wantError(t, stranger.Do(ctx, "job", noWork), zk.ErrNoAuth)
			return nil
		}))
		wantError(t, newLocker(t, address, private).Do(t.Context(), "other", noWork), zk.ErrInvalidACL)
		_, err := zklock.Connect([]string{address}, zklock.WithAuth("digets", nil))
		wantError(t, err, zk.ErrAuthFailed)
	})
}

func TestConnectErrors(t *testing.T) {
	refuse := zklock.WithDialer(func(string, string, time.Duration) (net.Conn, error) {
		return nil, errors.New("refused by the test")
	})
	for _, test := range []struct {
		servers string
		option  zklock.Option
		want    string
	}{
		{"", refuse, "is empty"},
		{"a:2181,b:2181", refuse, "its own host:port"},
		{"a:2181/chroot", refuse, "without a path"},
		{"a", zklock.WithSessionTimeout(10), "is 10ns"},
		{"a", zklock.WithACL(zk.WorldACL(zk.PermRead | zk.PermCreate)...), "must grant"},
		{"a", zklock.WithDialer(nil), "is nil"},
		{"a", nil, "option 2 is nil"},
		{"a b", refuse, "refused by the test"},
	} {
		synctest.Test(t, func(t *testing.T) {
			_, err := zklock.Connect(strings.Fields(test.servers), refuse, test.option)
			if err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("got %v, want an error with %q", err, test.want)
			}
		})
	}
}

func TestConnectSkipsAFrozenServer(t *testing.T) {
	long.ForChange(t)
	frozen, other := net.Pipe()
	defer other.Close()
	var dials atomic.Int32
	dial := func(network, address string, timeout time.Duration) (net.Conn, error) {
		if dials.Add(1) == 1 {
			return frozen, nil
		}
		return net.DialTimeout(network, address, timeout)
	}
	locks := newLocker(t, startOurs(t), zklock.WithDialer(dial), zklock.WithSessionTimeout(3*time.Second))
	must(t, locks.Do(t.Context(), "job", noWork))
}

func TestLockerSurvivesAnExpiredSession(t *testing.T) {
	long.ForChange(t)
	network := realserver.NewNetwork(t)
	server, machine := network.ZooKeeper(tick), network.Node()
	conn, _ := connect(t, server.Addr)
	locks := newLocker(t, server.Addr, zklock.WithDialer(machine.DialTimeout), zklock.WithSessionTimeout(4*time.Second),
		zklock.WithAuth("digest", []byte("app:secret")),
		zklock.WithACL(append(zk.AuthACL(zk.PermAll), zk.WorldACL(zk.PermRead)...)...))
	first, err := locks.Acquire(t.Context(), "job")
	must(t, err)
	waiter := make(chan error)
	go func() {
		waiter <- locks.Do(t.Context(), "job", func(ctx context.Context, token int64) error {
			if token <= first.Token() {
				t.Errorf("the token %d follows %d", token, first.Token())
			}
			// Both nodes have the number 0. If this deleted the new one, Do would report a loss.
			wantError(t, first.Release(ctx), zklock.ErrLost)
			return nil
		})
	}()
	awaitChildren(t, conn, "/job", 2)
	network.Partition(machine)
	awaitRemoval(t, conn, "/job")
	wantError(t, first.Context().Err(), context.Canceled)
	wantError(t, context.Cause(first.Context()), zklock.ErrLost)
	network.Heal()
	must(t, <-waiter)
}

func TestLockerLeavesNothing(t *testing.T) {
	long.ForRelease(t)
	const names, waiters, workers = 10_000, 500, 20
	server := realserver.NewNetwork(t).ZooKeeper(2 * time.Second)
	conn, _ := connect(t, server.Direct)
	awaitChildren(t, conn, "/", 1)
	unconnected := runtime.NumGoroutine()
	locks := newLocker(t, server.Direct, zklock.WithSessionTimeout(40*time.Second))
	idle, heap := runtime.NumGoroutine(), liveHeap()

	var all sync.WaitGroup
	for worker := range workers {
		all.Go(func() {
			for i := worker; i < names; i += workers {
				wantError(t, locks.Do(t.Context(), fmt.Sprint("orders/", i), noWork), nil)
			}
		})
	}
	all.Wait()

	hold, err := locks.Acquire(t.Context(), "orders/busy")
	must(t, err)
	impatient, cancel := context.WithCancel(t.Context())
	var section exclusive
	for range waiters / 2 {
		all.Go(func() { wantError(t, locks.Do(t.Context(), "orders/busy", section.work), nil) })
		all.Go(func() { wantError(t, locks.Do(impatient, "orders/busy", section.work), context.Canceled) })
	}
	awaitChildren(t, conn, "/orders/busy", 17)
	cancel()
	must(t, hold.Release(t.Context()))
	all.Wait()

	awaitRemoval(t, conn, "/orders")
	awaitGoroutines(t, idle)
	// The runtime keeps about 1 MB of goroutine descriptors.
	if grown := liveHeap() - heap; grown > 2<<20 {
		t.Errorf("the heap has grown by %d bytes", grown)
	}
	must(t, locks.Close())
	awaitGoroutines(t, unconnected)
}

func liveHeap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}
