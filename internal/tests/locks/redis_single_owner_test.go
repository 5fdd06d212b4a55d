package locks_test

import (
	"cmp"
	"encoding/hex"
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// testSingleOwner runs the suite on one of the locks that need a handle for each goroutine, with the guide's options.
func testSingleOwner[L impl.Lock](
	t *testing.T, l picklock.Lock, construct func(impl.Environment, impl.Settings) (L, error),
) {
	l.Lease, l.CleansUp = cmp.Or(l.Lease, redisLease), true
	l.New = func(m *picklock.Machine) (picklock.Mutex, error) {
		env := m.Environment()
		settings := impl.Settings{Name: m.Key(), Lease: m.Lease(), Owner: m.Owner(), Knobs: map[string]string{}}
		if l.Renews {
			settings.Knobs["renew"] = "on"
		}
		if l.Cluster {
			settings.Name, env.Redis = "{"+hex.EncodeToString([]byte(m.Key()))+"}", redislock.FromGoRedis(m.Cluster())
		}
		lock, err := construct(env, settings)
		return picklock.Of(lock), err
	}
	picklock.Test(t, l)
}

func TestRedisSetNX(t *testing.T) {
	long.ForRelease(t)
	testSingleOwner(t, picklock.Lock{Renews: true}, redislock.NewSetNX)
}

func TestRedisPubSub(t *testing.T) {
	long.ForRelease(t)
	testSingleOwner(t, picklock.Lock{Renews: true}, redislock.NewPubSub)
}

func TestRedisPubSubCluster(t *testing.T) {
	long.ForRelease(t)
	testSingleOwner(t, picklock.Lock{Renews: true, Cluster: true}, redislock.NewPubSub)
}

func TestRedisRepaired(t *testing.T) {
	long.ForRelease(t)
	testSingleOwner(t, picklock.Lock{Reentrant: true}, redislock.NewRepaired)
}

func TestRedisRedlock(t *testing.T) {
	long.ForRelease(t)
	testRedlock(t)
}

func testRedlock(t *testing.T) {
	testSingleOwner(t, picklock.Lock{Renews: true, Servers: 3}, redislock.NewRedlock)
}

// In this seed a server restarts empty, and a former holder then sets the key there. That renews nobody else's key.
func TestRedlockAfterAnEmptyRestart(t *testing.T) { testRedlockSeed(t, "100896") }

// In this seed a key is evicted between two servers' writes of one attempt, which is not the call's first.
func TestRedlockWithAnEvictionInItsAcquire(t *testing.T) { testRedlockSeed(t, "108207") }

func testRedlockSeed(t *testing.T, seed string) {
	long.ForChange(t)
	setFlag(t, "picklock.scenario", "generated")
	setFlag(t, "picklock.seed", seed)
	testRedlock(t)
}
