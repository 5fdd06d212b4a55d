package zklock_test

import (
	"context"
	"crypto/rand"
	"errors"
	"net"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/zklock"
)

// docs/reference/lockers.md shows billOnce.

func billOnce(ctx context.Context, servers []string, bill func(ctx context.Context, token int64) error) error {
	locks, err := zklock.Connect(servers) // once for the whole program
	if err != nil {
		return err
	}
	defer locks.Close()
	return locks.Do(ctx, "locks/billing", bill)
}

func TestLockerExample(t *testing.T) {
	failure := errors.New("the work has run")
	err := billOnce(t.Context(), []string{startOurs(t)}, func(context.Context, int64) error { return failure })
	wantError(t, err, failure)
}

func newLock(servers []string, path string) (*zklock.Repaired, *zk.Conn, error) {
	const timeout = 10 * time.Second
	dial, granted := zklock.WatchTimeout(net.DialTimeout)
	conn, events, err := zk.Connect(servers, timeout, zk.WithDialer(dial))
	if err != nil {
		return nil, nil, err
	}
	lock, err := zklock.NewRepaired(impl.Environment{
		Clock:          clockwork.NewRealClock(),
		ZooKeeper:      conn,
		SessionEvents:  events,
		SessionTimeout: granted,
		Random:         rand.Reader,
		Go:             func(f func()) { go f() },
	}, impl.Settings{Name: path, Lease: timeout})
	return lock, conn, err
}

func TestProductionExample(t *testing.T) {
	onEachServer(t, func(t *testing.T, address string) {
		connect(t, address) // waits for the server
		mine, conn, err := newLock([]string{address}, "/locks/job")
		must(t, err)
		defer conn.Close()
		rival, other, err := newLock([]string{address}, "/locks/job")
		must(t, err)
		defer other.Close()
		must(t, mine.Lock(t.Context()))
		first, lost := mine.Token(), mine.Lost()
		if won, err := rival.TryLockFor(t.Context(), 50*time.Millisecond); won || err != nil {
			t.Fatalf("a rival's attempt on the held lock: %v, %v", won, err)
		}
		conn.Close()
		<-lost
		must(t, rival.Lock(t.Context()))
		if rival.Token() <= first {
			t.Errorf("token %d follows %d", rival.Token(), first)
		}
		if err := mine.Unlock(t.Context()); !errors.Is(err, impl.ErrLost) {
			t.Errorf("a hold whose session was closed ends with %v", err)
		}
		must(t, rival.Unlock(t.Context()))
	})
}
