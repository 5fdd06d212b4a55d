package zklock_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/zklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// These tests use the public API, on real servers too. internal/backend has the limits in simulated time.

func TestInspect(t *testing.T) {
	onEachServer(t, func(t *testing.T, address string) {
		locks, other := newLocker(t, address), newLocker(t, address)
		await := func(l *zklock.Locker, want zklock.Status) {
			realserver.Await(t, fmt.Sprintf("the status %+v", want), func() bool {
				got, err := l.Inspect(t.Context(), "/job")
				must(t, err)
				return got == want
			})
		}
		await(locks, zklock.Status{})

		conn, _ := connect(t, address)
		foreign := zk.NewLock(conn, "/job", zk.WorldACL(zk.PermAll))
		must(t, foreign.Lock())
		_, err := conn.Create("/job/notes-0000000000", nil, 0, zk.WorldACL(zk.PermAll))
		must(t, err)
		var all sync.WaitGroup
		finish := make(chan struct{})
		for range 20 {
			all.Go(func() {
				wantError(t, locks.Do(t.Context(), "job", func(context.Context, int64) error { <-finish; return nil }), nil)
			})
		}
		await(locks, zklock.Status{Held: true, Waiters: 20})
		await(other, zklock.Status{Held: true, Waiters: 16})
		must(t, foreign.Unlock())
		await(locks, zklock.Status{Held: true, Holder: locker.Process(), Waiters: 19})
		close(finish)
		all.Wait()
		await(other, zklock.Status{})

		_, err = locks.Inspect(t.Context(), "a//b")
		wantError(t, err, zk.ErrInvalidPath)
	})
}

func TestWithoutReentry(t *testing.T) {
	locks := newLocker(t, startOurs(t), zklock.WithoutReentry())
	must(t, locks.Do(t.Context(), "job", func(ctx context.Context, _ int64) error {
		_, err := locks.TryAcquire(ctx, "job")
		wantError(t, err, zklock.ErrTaken)
		return nil
	}))
}

type lineWriter chan string

func (w lineWriter) Write(p []byte) (int, error) {
	select {
	case w <- string(p):
	default:
	}
	return len(p), nil
}

func TestLoggerReportsALoss(t *testing.T) {
	address, lines := startOurs(t), make(lineWriter, 100)
	locks := newLocker(t, address, zklock.WithLogger(slog.New(slog.NewTextHandler(lines, nil))))
	hold, err := locks.Acquire(t.Context(), "job")
	must(t, err)
	conn, _ := connect(t, address)
	names, _, err := conn.Children("/job")
	must(t, err)
	must(t, conn.Delete("/job/"+names[0], -1))
	realserver.Await(t, "the warning", func() bool { return len(lines) > 0 && strings.Contains(<-lines, "lock=job") })
	wantError(t, hold.Release(t.Context()), zklock.ErrLost)
}

func TestQuotaIsFinal(t *testing.T) {
	long.ForChange(t)
	server := realserver.NewNetwork(t).ZooKeeper(tick, "enforceQuota=true")
	conn, _ := connect(t, server.Direct)
	for _, node := range [][2]string{
		{"/locks", ""},
		{"/zookeeper/quota/locks", ""},
		{"/zookeeper/quota/locks/zookeeper_limits", "count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=1"},
		{"/zookeeper/quota/locks/zookeeper_stats", "count=0,bytes=0"},
	} {
		_, err := conn.Create(node[0], []byte(node[1]), 0, zk.WorldACL(zk.PermAll))
		must(t, err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := newLocker(t, server.Direct).Do(ctx, "locks/a", noWork); err == nil || ctx.Err() != nil {
		t.Errorf("got %v, want the refusal at once", err)
	}
}

func TestLocalSessionIsFinal(t *testing.T) {
	long.ForRelease(t)
	server := realserver.NewNetwork(t).Ensemble(tick, "localSessionsEnabled=true")[1]
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	err := newLocker(t, server.Direct).Do(ctx, "locks/a", noWork)
	if ctx.Err() != nil || !strings.Contains(fmt.Sprint(err), "localSessionsUpgradingEnabled") {
		t.Errorf("got %v, want the refusal at once, with the setting", err)
	}
}

// TestServerSurvivesTheLargestSession has the server log the end of a full session, and read that log again.
func TestServerSurvivesTheLargestSession(t *testing.T) {
	long.ForRelease(t)
	network := realserver.NewNetwork(t)
	server, machine := network.ZooKeeper(tick), network.Node()
	locks := newLocker(t, server.Addr, zklock.WithDialer(machine.DialTimeout))
	name := func(i int) string { return fmt.Sprintf("full/%04000d", i) }
	var refusal error
	for i := 0; refusal == nil && i < 600; i++ {
		_, refusal = locks.Acquire(t.Context(), name(i))
	}
	if refusal == nil {
		t.Fatal("the Locker has accepted 2.4 MB of paths")
	}
	conn, _ := connect(t, server.Direct)
	network.Partition(machine)
	awaitRemoval(t, conn, "/"+name(0))
	server.Kill()
	server.Start()
	server.AwaitServing()
}

func TestLockerWorksAfterARebuild(t *testing.T) {
	long.ForChange(t)
	server := realserver.NewNetwork(t).ZooKeeper(tick)
	locks := newLocker(t, server.Addr, zklock.WithSessionTimeout(4*time.Second))
	for range 50 {
		must(t, locks.Do(t.Context(), "job", noWork))
	}
	server.Kill()
	must(t, os.RemoveAll(filepath.Join(server.Dir, "version-2")))
	server.Start()
	server.AwaitServing()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	must(t, locks.Do(ctx, "job", noWork))
}

// TestRealOutages has the promised outages begin just before a renewal. The session is long, so that a busy machine
// does not use up the margin.
func TestRealOutages(t *testing.T) {
	long.ForRelease(t)
	const timeout = 40 * time.Second
	network := realserver.NewNetwork(t)
	server := network.ZooKeeper(timeout / 20)
	var all sync.WaitGroup
	for _, test := range []struct {
		name        string
		closed      bool
		age, outage time.Duration
	}{
		{"new, closed", true, timeout * 9 / 100, timeout / 6},
		{"new, dropped", false, timeout * 9 / 100, timeout / 6},
		{"old, closed", true, timeout * 59 / 100, timeout * 2 / 5},
		{"old, dropped", false, timeout * 59 / 100, timeout * 2 / 5},
	} {
		machine := network.Node()
		locks := newLocker(t, server.Addr, zklock.WithDialer(machine.DialTimeout), zklock.WithSessionTimeout(timeout))
		all.Go(func() {
			err := locks.Do(t.Context(), test.name, func(ctx context.Context, _ int64) error {
				time.Sleep(test.age)
				if network.Cut(machine, server.Node); test.closed {
					network.Reject(machine)
				}
				time.Sleep(test.outage)
				network.Reconnect(machine)
				time.Sleep(timeout / 8)
				return context.Cause(ctx)
			})
			if err != nil {
				t.Errorf("%s: %v", test.name, err)
			}
		})
	}
	all.Wait()
}

func TestHoldSurvivesAFrozenFollower(t *testing.T) {
	long.ForRelease(t)
	const timeout = 20 * time.Second
	servers := realserver.NewNetwork(t).Ensemble(timeout / 20)
	follower := servers[1]
	var roaming atomic.Bool
	dial := func(network, address string, limit time.Duration) (net.Conn, error) {
		if !roaming.Load() && address != follower.Direct {
			return nil, errors.New("the test wants another server")
		}
		return net.DialTimeout(network, address, limit)
	}
	locks, err := zklock.Connect([]string{servers[0].Direct, follower.Direct, servers[2].Direct},
		zklock.WithSessionTimeout(timeout), zklock.WithDialer(dial))
	must(t, err)
	defer locks.Close()
	must(t, locks.Do(t.Context(), "job", func(ctx context.Context, _ int64) error {
		roaming.Store(true)
		follower.Pause()
		time.Sleep(timeout / 2)
		return context.Cause(ctx)
	}))
}
