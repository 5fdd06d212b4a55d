// Package compare has the Go rows of docs/guides/libraries.md, for "picklock compare". Most of them fail the suite, so
// the tests are skipped without COMPARE=1.
package compare

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/examples/libraries/internal/adapters"
)

func TestRedsync(t *testing.T)              { row(t) }
func TestRedsyncRenewed(t *testing.T)       { row(t) }
func TestRedsyncThree(t *testing.T)         { row(t) }
func TestBsmRedislock(t *testing.T)         { row(t) }
func TestBsmRedislockRenewed(t *testing.T)  { row(t) }
func TestRueidislock(t *testing.T)          { row(t) }
func TestGoZooKeeper(t *testing.T)          { row(t) }
func TestGoZooKeeperListening(t *testing.T) { row(t) }
func TestRedisLocker(t *testing.T)          { row(t) }
func TestZooKeeperLocker(t *testing.T)      { row(t) }

func row(t *testing.T) {
	t.Helper()
	if os.Getenv("COMPARE") == "" {
		t.Skip("run it with: COMPARE=1 picklock compare --in .")
	}
	a := adapters.ByName[t.Name()]
	picklock.Test(t, picklock.Lock{
		Lease: a.Lease, Servers: a.Servers, ZooKeeper: a.ZooKeeper, Renews: a.Renews,
		New: func(m *picklock.Machine) (picklock.Mutex, error) {
			acquire, err := a.Connect(m)
			return mutexOf(a, acquire), err
		},
	})
}

func mutexOf(a adapters.Adapter, acquire adapters.Acquire) picklock.Mutex {
	var hold adapters.Hold
	mutex := picklock.Mutex{
		Lock: func(ctx context.Context) error {
			granted, err := acquire(ctx)
			if err == nil {
				hold = granted
			}
			return err
		},
		Unlock: func(ctx context.Context) error { return hold.Release(ctx) },
		Taken:  adapters.Taken,
	}
	if a.Until {
		mutex.Until = func() time.Time { return hold.Until() }
	}
	if a.Lost {
		mutex.Lost = func() <-chan struct{} { return hold.Lost }
	}
	if a.Token {
		mutex.Token = func() int64 { return hold.Token }
	}
	return mutex
}
