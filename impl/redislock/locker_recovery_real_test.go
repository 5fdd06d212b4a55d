package redislock

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// TestGraceKeepsOneHolderOnRealServers shows that each of these faults admits a second holder without the wait.
func TestRecoveryWaitKeepsOneHolderOnRealServers(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	for _, name := range []string{
		"empty restart", "old snapshot", "eviction of the key", "eviction of everything", "lagging replica",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if takeovers[name](&takeover{t, realserver.NewNetwork(t), []Option{WithLease(takeoverLease), withRecoveryWait}}) {
				t.Error("two holders")
			}
		})
	}
}

// The replacement has been up for a lease when the address moves to it.
func TestReplacementOnRealServers(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	for name, config := range map[string][]string{
		"standalone": nil, "cluster mode": {"cluster-enabled yes"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			network := realserver.NewNetwork(t)
			old, next := network.Redis(config...), network.Redis(config...)
			if config != nil {
				takeAllSlots(t, old)
				takeAllSlots(t, next)
			}
			time.Sleep(takeoverLease + 2*time.Second)
			var target atomic.Pointer[realserver.Redis]
			target.Store(old)
			process := func(dial func(context.Context, string, string) (net.Conn, error)) *Locker {
				options := redis.UniversalOptions{Addrs: []string{old.Addr}, Dialer: dial}
				return newLocker(t, connect(t, options), WithLease(takeoverLease), withRecoveryWait)
			}
			rival := process(func(ctx context.Context, network, _ string) (net.Conn, error) {
				return new(net.Dialer).DialContext(ctx, network, target.Load().Direct)
			})
			succeed(t, rival.Do(t.Context(), "other", noWork))
			hold := mustAcquire(t, process(network.Node().Dial), "job")
			defer func() { _ = hold.Release(within(t, 0)) }()
			target.Store(next)
			old.Kill()
			second := mustAcquire(t, rival, "job")
			if hold.Context().Err() == nil {
				t.Error("two holders")
			}
			succeed(t, second.Release(t.Context()))
		})
	}
}

func takeAllSlots(t *testing.T, server *realserver.Redis) {
	command := []any{"CLUSTER", "ADDSLOTS"}
	for slot := range realserver.Slots {
		command = append(command, slot)
	}
	server.Do(command...)
	realserver.Await(t, "the slots", func() bool {
		return strings.Contains(fmt.Sprint(server.Do("CLUSTER", "INFO")), "cluster_state:ok")
	})
}

func TestEvictionInClusterMode(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	o := &takeover{t, realserver.NewNetwork(t), []Option{WithLease(takeoverLease), withRecoveryWait}}
	server := o.network.Redis("cluster-enabled yes", "maxmemory-policy volatile-lru")
	takeAllSlots(t, server) // a script could reach the record here, but not once the Cluster has grown
	if o.onOneServer(server, func(*realserver.Redis) { evictAll(t, server, jobKey) }) {
		t.Error("two holders")
	}
	if server.Do("EXISTS", recordKey) != int64(0) {
		t.Error("a node of a Cluster keeps the record")
	}
}

// A slot takes its keys along, so neither another shard nor a migration is a replacement.
func TestHealthyClusterHasNoRecoveryWait(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	servers := realserver.NewNetwork(t).Cluster(time.Minute, realserver.Slots/3)
	source, target := servers.Primaries[0], servers.AddShard(time.Minute)
	time.Sleep(takeoverLease + 2*time.Second)
	client := connect(t, redis.UniversalOptions{Addrs: servers.Addrs})
	locks := newLocker(t, client, WithLease(takeoverLease), withRecoveryWait)
	tryEachShard := func() {
		for _, name := range []string{"b", "c", "a"} { // in the slots 3300, 7365 and 15495
			hold, err := locks.TryAcquire(t.Context(), name)
			succeed(t, err)
			succeed(t, hold.Release(t.Context()))
		}
	}
	tryEachShard()
	source.Do("DEL", defaultPrefix+"{b}:token") // only an empty slot moves without MIGRATE
	target.Do("CLUSTER", "SETSLOT", 3300, "IMPORTING", source.Do("CLUSTER", "MYID"))
	for _, node := range []*realserver.Redis{target, source} {
		node.Do("CLUSTER", "SETSLOT", 3300, "NODE", target.Do("CLUSTER", "MYID"))
	}
	tryEachShard()
}

// Two leases share the prefix. Under allkeys-lru the record is evicted with the holder's key.
func TestEvictionsOnRealServers(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	for _, policy := range []string{"volatile-lru", "allkeys-lru"} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			o := &takeover{t, realserver.NewNetwork(t), []Option{WithLease(takeoverLease), withRecoveryWait}}
			server := o.network.Redis("maxmemory-policy " + policy)
			hasty := newLocker(t, server.Admin, WithLease(time.Second), withRecoveryWait)
			if o.onOneServer(server, func(*realserver.Redis) {
				evictAll(t, server, jobKey)
				if kept := server.Do("EXISTS", recordKey) == int64(1); kept != (policy == "volatile-lru") {
					t.Errorf("the record is kept: %v", kept)
				}
				succeed(t, mustAcquire(t, hasty, "other").Release(t.Context()))
			}) {
				t.Error("two holders")
			}

			server.Do("CONFIG", "SET", "maxmemory", "5mb")
			locks, page := o.locker(server, o.network.Node()), strings.Repeat("x", 100_000)
			before := server.Info("evicted_keys")
			for i := range 100 {
				server.Do("SET", fmt.Sprint("page:", i), page, "EX", 3600)
				hold, err := locks.TryAcquire(t.Context(), "job")
				if err == nil {
					succeed(t, hold.Release(t.Context()))
				} else if policy == "volatile-lru" || !errors.Is(err, ErrGracePeriod) { // the record can be evicted again
					t.Fatalf("try %d on a full cache: %v", i, err)
				}
			}
			if server.Info("evicted_keys") == before {
				t.Error("the cache is not full, so the test shows nothing")
			}
		})
	}
}

// A full server that cannot evict refuses most writes, but must allow those that keep and end a hold.
func TestHoldOutlastsAFullServer(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	server := realserver.NewNetwork(t).Redis()
	hold := troubledHold(t, server.Admin, "job", withRecoveryWait)
	recorded := server.Do("ZSCORE", recordKey, jobKey)
	server.Do("CONFIG", "SET", "maxmemory", 1)
	awaitRenewal(t, hold)
	if server.Do("ZSCORE", recordKey, jobKey) == recorded {
		t.Error("the renewal is not recorded")
	}
	succeed(t, hold.Release(t.Context()))
	if members := server.Do("ZCARD", recordKey); members != int64(1) {
		t.Errorf("the record has %v members, want only its header", members)
	}
}

// failoverSetup starts servers that replace their primary by themselves. That primary has the name "job".
type failoverSetup func(*realserver.Network) (primary, replica *realserver.Redis, client redis.UniversalOptions)

var failoverSetups = map[string]failoverSetup{
	"Sentinel": func(n *realserver.Network) (_, _ *realserver.Redis, _ redis.UniversalOptions) {
		s := n.Sentinel(2 * time.Second)
		return s.Primary, s.Replica, redis.UniversalOptions{Addrs: s.Addrs, MasterName: realserver.PrimaryName}
	},
	"Cluster": func(n *realserver.Network) (_, _ *realserver.Redis, _ redis.UniversalOptions) {
		c := n.Cluster(2*time.Second, realserver.Slots-2)
		return c.Primaries[0], c.Replica, redis.UniversalOptions{Addrs: c.Addrs}
	},
}

func TestRecoveryWaitAfterAnAutomaticFailover(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	const lease = 20 * time.Second // outlasts the failover
	for name, setup := range failoverSetups {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			network := realserver.NewNetwork(t)
			primary, replica, options := setup(network)
			process := func(machine *realserver.Node, more ...Option) *Locker {
				options := options
				options.Dialer = machine.Dial
				return newLocker(t, connect(t, options), append(more, WithLease(lease))...)
			}
			network.Cut(primary.Node, replica.Node)
			machine := network.Node()
			hold := mustAcquire(t, process(machine), "job")
			defer func() { _ = hold.Release(within(t, 0)) }()
			network.Partition(machine)
			primary.Kill()

			// A Locker without the wait shows when the replica serves, and that it lacks the key.
			succeed(t, process(network.Node()).Do(within(t, time.Minute), "job", noWork))
			if hold.Context().Err() != nil {
				t.Fatal("the failover has outlasted the hold, so the test shows nothing")
			}
			rival := process(network.Node(), withRecoveryWait)
			if _, err := rival.TryAcquire(t.Context(), "job"); !errors.Is(err, ErrGracePeriod) {
				t.Errorf("a try after the failover: %v", err)
			}
			next := mustAcquire(t, rival, "job")
			if hold.Context().Err() == nil || next.Token() <= hold.Token() {
				t.Errorf("the first hold has the state %v; token %d follows %d", hold.Context().Err(), next.Token(), hold.Token())
			}
			succeed(t, next.Release(t.Context()))
			for i := range 10 { // new processes, with names in other slots
				other, err := process(network.Node(), withRecoveryWait).TryAcquire(t.Context(), fmt.Sprint("order:", i))
				succeed(t, err)
				succeed(t, other.Release(t.Context()))
			}
		})
	}
}
