package locks_test

import (
	"cmp"
	"context"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl/redislock"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

const redisLease = 3 * time.Second

// withLockerGuarantees declares all that a redislock.Locker promises.
func withLockerGuarantees(l picklock.Lock) picklock.Lock {
	l.Lease = cmp.Or(l.Lease, redisLease)
	l.Renews, l.Reentrant, l.Fair, l.CleansUp, l.Keys = true, true, true, true, 1
	l.Strict = append(l.Strict, "all")
	return l
}

type redisClient func(*picklock.Machine) redis.UniversalClient

func standalone(m *picklock.Machine) redis.UniversalClient { return m.Redis() }
func cluster(m *picklock.Machine) redis.UniversalClient    { return m.Cluster() }

func sentinel(m *picklock.Machine) redis.UniversalClient {
	client := redis.NewFailoverClient(m.Failover())
	m.Cleanup(func() { _ = client.Close() })
	return client
}

func throughAcquire(m *picklock.Machine, locks *redislock.Locker) picklock.Mutex {
	return mutexOf(locks, m.Key())
}

func throughDo(m *picklock.Machine, locks *redislock.Locker) picklock.Mutex {
	return picklock.Callback(m, func(ctx context.Context, section func(context.Context)) error {
		return locks.Do(ctx, m.Key(), func(ctx context.Context, _ int64) error {
			section(ctx)
			return nil
		})
	})
}

func testRedisLocker(
	t *testing.T, l picklock.Lock, connect redisClient, adapt func(*picklock.Machine, *redislock.Locker) picklock.Mutex,
	more ...func(*picklock.Machine) redislock.Option,
) {
	l.New = func(m *picklock.Machine) (picklock.Mutex, error) {
		options := []redislock.Option{redislock.WithLease(m.Lease())}
		if l.Replicated {
			options = append(options, redislock.WithReplicas(1))
		}
		for _, option := range more {
			options = append(options, option(m))
		}
		return adapt(m, picklock.PerProcess(m, "shared by all threads", func() *redislock.Locker {
			locks, err := redislock.New(connect(m), options...)
			if err != nil {
				panic(err)
			}
			m.Cleanup(func() { _ = locks.Close() })
			return locks
		})), nil
	}
	picklock.Test(t, withLockerGuarantees(l))
}

func TestRedisLocker(t *testing.T) {
	long.ForChange(t)
	testRedisLocker(t, picklock.Lock{}, standalone, throughAcquire)
}

func TestRedisLockerDo(t *testing.T) {
	long.ForRelease(t)
	testRedisLocker(t, picklock.Lock{}, standalone, throughDo)
}

func TestRedisLockerSentinel(t *testing.T) {
	long.ForRelease(t)
	testRedisLocker(t, picklock.Lock{Replicated: true}, sentinel, throughAcquire)
}

func TestRedisLockerCluster(t *testing.T) {
	long.ForRelease(t)
	testRedisLocker(t, picklock.Lock{Cluster: true}, cluster, throughAcquire)
}

func TestRedisLockerClusterReplicas(t *testing.T) {
	long.ForRelease(t)
	testRedisLocker(t, picklock.Lock{Cluster: true, Replicated: true}, cluster, throughAcquire)
}
