package locks_test

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/zklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

const sessionTimeout = 4 * time.Second

func builtIn(t *testing.T, name string) impl.Entry {
	entry, err := runner.Lookup(name)
	if err != nil {
		t.Fatal(err)
	}
	return entry
}

// zooKeeperLock declares all that a ZooKeeper lock of the catalogue promises. It runs on the machine's connection.
func zooKeeperLock(t *testing.T, name string) picklock.Lock {
	entry := builtIn(t, name)
	return picklock.Lock{
		ZooKeeper: true, Lease: sessionTimeout, Renews: true, Reentrant: true, Fair: true, CleansUp: true, Keys: 1,
		Strict: []string{"all"},
		New: func(m *picklock.Machine) (picklock.Mutex, error) {
			lock, err := entry.New(m.Environment(), impl.Settings{Name: m.Key(), Lease: m.Lease(), Owner: m.Owner()})
			if err != nil {
				return picklock.Mutex{}, err
			}
			return picklock.Of(lock), nil
		},
	}
}

func onEnsemble(l picklock.Lock) picklock.Lock {
	l.Replicated = true
	return l
}

func TestZooKeeperRepaired(t *testing.T) {
	long.ForRelease(t)
	picklock.Test(t, zooKeeperLock(t, "zk/fair-repaired"))
}

func TestZooKeeperLocker(t *testing.T) {
	long.ForChange(t)
	picklock.Test(t, zooKeeperLock(t, "zk/locker"))
}

func TestZooKeeperRepairedEnsemble(t *testing.T) {
	long.ForRelease(t)
	picklock.Test(t, onEnsemble(zooKeeperLock(t, "zk/fair-repaired")))
}

func TestZooKeeperLockerEnsemble(t *testing.T) {
	long.ForRelease(t)
	picklock.Test(t, onEnsemble(zooKeeperLock(t, "zk/locker")))
}

// TestZooKeeperConnect uses only the public API, with a connection of the Locker's own.
func TestZooKeeperConnect(t *testing.T) {
	long.ForRelease(t)
	l := zooKeeperLock(t, "zk/locker")
	l.New = func(m *picklock.Machine) (picklock.Mutex, error) {
		dial := func(network, address string, timeout time.Duration) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(context.Background(), timeout)
			defer cancel()
			return m.Dial(ctx, network, address)
		}
		locks, err := zklock.Connect(m.Servers(), zklock.WithDialer(dial), zklock.WithSessionTimeout(m.Lease()))
		if err != nil {
			return picklock.Mutex{}, err
		}
		m.Cleanup(func() { _ = locks.Close() })
		return mutexOf(locks, m.Key()), nil
	}
	picklock.Test(t, l)
}
