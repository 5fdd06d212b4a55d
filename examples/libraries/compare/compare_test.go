// Package compare has the public libraries as rows for "picklock compare". Most of them fail the suite, so the tests
// are skipped without COMPARE=1.
package compare

import (
	"os"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/examples/libraries"
)

func row(t *testing.T, lock picklock.Lock) {
	t.Helper()
	if os.Getenv("COMPARE") == "" {
		t.Skip("run it with: COMPARE=1 picklock compare --in .")
	}
	lock.Lease = time.Second
	picklock.Test(t, lock)
}

func TestRedsync(t *testing.T) {
	row(t, picklock.Lock{New: libraries.Redsync})
}

func TestRedsyncThree(t *testing.T) {
	row(t, picklock.Lock{New: libraries.Redsync, Servers: 3})
}

func TestBsmRedislock(t *testing.T) {
	row(t, picklock.Lock{New: libraries.Redislock})
}

func TestRueidislock(t *testing.T) {
	row(t, picklock.Lock{New: libraries.Rueidislock, Renews: true})
}

func TestGoZooKeeper(t *testing.T) {
	row(t, picklock.Lock{New: libraries.ZooKeeper, ZooKeeper: true})
}
