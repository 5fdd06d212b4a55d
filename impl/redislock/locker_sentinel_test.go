package redislock

import (
	"context"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// fillPool leaves the pool full of idle connections, as a peak of the application does.
func fillPool(t *testing.T, client *redis.Client) {
	var taken []*redis.Conn
	realserver.Await(t, "the pool to fill", func() bool {
		conn := client.Conn()
		if conn.Ping(t.Context()).Err() == nil {
			taken = append(taken, conn)
		} else {
			_ = conn.Close()
		}
		return len(taken) == client.Options().PoolSize
	})
	for _, conn := range taken {
		succeed(t, conn.Close())
	}
}

// If a dial reaches no Sentinel, go-redis hears of no failover until its next dial. A client with idle connections
// would then go on writing to the old primary.
func TestClientKeepsItsSentinelThroughAnOutage(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	network := realserver.NewNetwork(t)
	servers, machine := network.Sentinel(time.Minute), network.Node()
	var dials atomic.Int32
	client := redis.NewFailoverClient(&redis.FailoverOptions{
		SentinelAddrs: servers.Addrs, MasterName: realserver.PrimaryName,
		PoolSize: 60, ReadTimeout: time.Second, MaxRetries: -1,
		Dialer: func(ctx context.Context, network, address string) (net.Conn, error) {
			dials.Add(1)
			return machine.Dial(ctx, network, address)
		},
	})
	t.Cleanup(func() { _ = client.Close() })
	fillPool(t, client)
	hold := mustAcquire(t, newLocker(t, client, WithLease(6*time.Second)), "leader")
	dials.Store(0)
	network.Partition(machine)
	<-hold.Context().Done()
	network.Heal()
	if n := dials.Load(); n > 0 {
		t.Errorf("the Locker has caused %d dials beside idle connections", n)
	}
	_ = hold.Release(t.Context())
	realserver.Await(t, "a subscription to failovers", func() bool {
		return slices.ContainsFunc(servers.Sentinels, func(sentinel *realserver.Redis) bool {
			return sentinel.Info("pubsub_channels") == "2"
		})
	})
}

// One machine has the primary and the Sentinel that the client asks. The settings are those of the guide.
func TestHoldSurvivesASilentSentinel(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	for _, fault := range []string{"frozen", "unreachable"} {
		t.Run(fault, func(t *testing.T) {
			t.Parallel()
			const lease = 30 * time.Second
			network := realserver.NewNetwork(t)
			servers := network.Sentinel(1500 * time.Millisecond)
			client := connect(t, redis.UniversalOptions{
				Addrs: servers.Addrs[:1], MasterName: realserver.PrimaryName, Dialer: network.Node().Dial,
				PoolSize: 4, ReadTimeout: 500 * time.Millisecond, DialTimeout: time.Second, MaxRetries: -1, ConnMaxIdleTime: -1,
			})
			fillPool(t, client.(*redis.Client))
			hold := mustAcquire(t, newLocker(t, client, WithLease(lease)), "leader")
			realserver.Await(t, "the replica to have the key", func() bool {
				return servers.Replica.Do("EXISTS", "picklock:{leader}") == int64(1)
			})
			for _, server := range []*realserver.Redis{servers.Primary, servers.Sentinels[0]} {
				defer server.Kill()
				server.Pause()
				if fault == "unreachable" {
					network.Partition(server.Node)
				}
			}
			deadline := hold.Deadline()
			realserver.Await(t, "the promotion", func() bool {
				return servers.Replica.Info("role") == "master" || hold.Context().Err() != nil
			})
			if time.Until(deadline) < lease/4 {
				t.Skip("the two Sentinels have taken too long to agree")
			}
			realserver.Await(t, "a renewal", func() bool {
				return hold.Deadline().After(deadline) || hold.Context().Err() != nil
			})
			t.Logf("%v were left", time.Until(deadline))
			succeed(t, context.Cause(hold.Context()), hold.Release(t.Context()))
		})
	}
}

// The primary is healthy and the pool has idle connections to it, so a renewal needs no Sentinel.
func TestHoldNeedsNoSentinelBesideIdleConnections(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	servers := realserver.NewNetwork(t).Sentinel(time.Minute)
	client := connect(t, redis.UniversalOptions{Addrs: servers.Addrs, MasterName: realserver.PrimaryName, PoolSize: 5})
	fillPool(t, client.(*redis.Client))
	for _, sentinel := range servers.Sentinels {
		sentinel.Pause()
		defer sentinel.Kill()
	}
	awaitRenewal(t, troubledHold(t, client, "leader"))
}
