package locks_test

import (
	"flag"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl/redislock"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

func setFlag(t *testing.T, name, value string) {
	before := flag.Lookup(name).Value.String()
	if err := flag.Set(name, value); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = flag.Set(name, before) })
}

// The leases of the other tests are too short for this scenario.
func TestLateReply(t *testing.T) {
	long.ForRelease(t)
	setFlag(t, "picklock.scenario", "late-reply")
	renewed := picklock.Lock{Lease: 10 * time.Second, Renews: true}
	t.Run("Locker", func(t *testing.T) { testRedisLocker(t, renewed, standalone, throughAcquire) })
	t.Run("SetNX", func(t *testing.T) { testSingleOwner(t, renewed, redislock.NewSetNX) })
	t.Run("PubSub", func(t *testing.T) { testSingleOwner(t, renewed, redislock.NewPubSub) })
	t.Run("Redlock", func(t *testing.T) {
		l := renewed
		l.Servers = 3
		testSingleOwner(t, l, redislock.NewRedlock)
	})
	for name, builtIn := range map[string]string{"ZooKeeperLocker": "zk/locker", "ZooKeeperRepaired": "zk/fair-repaired"} {
		t.Run(name, func(t *testing.T) {
			l := zooKeeperLock(t, builtIn)
			l.Lease = renewed.Lease
			picklock.Test(t, l)
		})
	}
}
