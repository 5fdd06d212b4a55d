package realfaults

import (
	"errors"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// deployment is a set of servers, real or simulated, and the locks that run on it.
type deployment struct {
	name  string
	locks []*lock
	start func(*rig)
	// keys and setup describe it in a scenario: as YAML, and as faults that decide where the clients connect.
	keys, setup string
}

// rig is a running deployment. Timeouts of the servers are in proportion to the lease.
type rig struct {
	*realserver.Network
	t     *testing.T
	lease time.Duration
	// The holder's machine is the one that partitions cut off. The rivals stay with the majority.
	holder, rivals *realserver.Node

	servers []*realserver.Server // the first is the target of faults
	// replaced reports whether the other servers have chosen a successor of the first; nil if they need none.
	replaced func() bool

	redises           []*realserver.Redis // the primaries
	replica, sentinel *realserver.Redis
	newClients        func(from *realserver.Node, maxRetries int) []redis.UniversalClient

	roaming atomic.Bool // ZooKeeper clients may connect to any server
}

var (
	oneRedis     = &deployment{name: "Redis", locks: redisLocks, start: independent(1)}
	threeRedises = &deployment{name: "Three Redis", locks: []*lock{redlock}, start: independent(3), keys: "servers: 3"}
	sentinel     = &deployment{name: "Sentinel", locks: replicatedLocks, start: startSentinel, keys: "replicas: 1"}
	cluster      = &deployment{name: "Cluster", locks: replicatedLocks, start: startCluster, keys: "replicas: 1"}
	atLeader     = ensemble(0, "zookeeper", "replica1")
	atFollower   = ensemble(1, "replica1", "zookeeper")
)

func independent(count int) func(*rig) {
	return func(r *rig) {
		for range count {
			r.addPrimaries(r.Redis("appendonly yes", "appendfsync no"))
		}
		r.newClients = func(from *realserver.Node, retries int) (clients []redis.UniversalClient) {
			for _, s := range r.servers {
				clients = append(clients, redis.NewClient(&redis.Options{Addr: s.Addr, Dialer: from.Dial, MaxRetries: retries}))
			}
			return clients
		}
	}
}

func startSentinel(r *rig) {
	g := r.Sentinel(r.lease / 2)
	r.addPrimaries(g.Primary)
	r.replica, r.sentinel, r.replaced = g.Replica, g.Sentinels[0], r.replicaIsPromoted
	r.newClients = func(from *realserver.Node, retries int) []redis.UniversalClient {
		return []redis.UniversalClient{redis.NewFailoverClient(&redis.FailoverOptions{
			MasterName: realserver.PrimaryName, SentinelAddrs: g.Addrs, Dialer: from.Dial, MaxRetries: retries,
		})}
	}
}

func startCluster(r *rig) {
	c := r.Cluster(r.lease/2, realserver.Slots-2) // so that the first shard has all locks
	r.addPrimaries(c.Primaries...)
	r.replica, r.replaced = c.Replica, r.replicaIsPromoted
	r.newClients = func(from *realserver.Node, retries int) []redis.UniversalClient {
		options := &redis.ClusterOptions{Addrs: c.Addrs, Dialer: from.Dial, MaxRetries: retries}
		if retries < 0 {
			// Only the Locker bounds its own requests. By default, one to a partitioned node takes over a minute.
			options.DialerRetries, options.DialTimeout = 1, r.lease/2
		}
		return []redis.UniversalClient{redis.NewClusterClient(options)}
	}
}

func (r *rig) addPrimaries(primaries ...*realserver.Redis) {
	for _, s := range primaries {
		r.redises, r.servers = append(r.redises, s), append(r.servers, s.Server)
	}
}

func (r *rig) replicaIsPromoted() bool { return r.replica.Info("role") == "master" }

// ensemble connects the holder to one member and the rivals to the others. As with Debian's configuration and a
// session of 5 s, syncLimit is two sessions.
func ensemble(member int, simulated, other string) *deployment {
	return &deployment{
		name: "ZooKeeper", locks: zooKeeperLocks, keys: "server: zookeeper\nreplicas: 2\nsync-limit: 8",
		setup: cuts("c1", other+" replica2", "for 2 leases reset at start") +
			cuts("c2 c3", simulated, "for 2 leases reset at start"),
		start: func(r *rig) {
			members := r.Ensemble(r.lease/4, "syncLimit=8")
			members[0], members[member] = members[member], members[0]
			for _, z := range members {
				r.servers = append(r.servers, z.Server)
			}
			r.replaced = func() bool { return members[1].Leads() || members[2].Leads() }
		},
	}
}

// redisClients returns a client for each independent server. A maxRetries of 0 is go-redis's default.
func (r *rig) redisClients(from *realserver.Node, maxRetries int) []redis.UniversalClient {
	clients := r.newClients(from, maxRetries)
	for _, client := range clients {
		r.t.Cleanup(func() { _ = client.Close() })
	}
	return clients
}

// zooKeeperDialer keeps the holder at the first server and the rivals away from it, until the fault.
func (r *rig) zooKeeperDialer(from *realserver.Node) (addresses []string, dial zk.Dialer) {
	for _, s := range r.servers {
		addresses = append(addresses, s.Addr)
	}
	return addresses, func(network, address string, timeout time.Duration) (net.Conn, error) {
		if !r.roaming.Load() && (from == r.holder) != (address == r.servers[0].Addr) {
			return nil, errors.New("the trial wants this client at another server")
		}
		return from.DialTimeout(network, address, timeout)
	}
}

func (r *rig) await(what string, condition func() bool) {
	r.t.Helper()
	realserver.Await(r.t, what, condition)
}

func (r *rig) awaitSuccessor() {
	if r.replaced != nil {
		r.await("the other servers to go on without the first", r.replaced)
	}
}

func (r *rig) awaitBlockedTraffic() {
	r.await("the partition to block a message", func() bool { return r.Blocked() > 0 })
}

// awaitErrorReply waits until the first Redis has answered a client with one of these errors.
func (r *rig) awaitErrorReply(codes ...string) {
	r.await("the error "+codes[0], func() bool {
		return slices.ContainsFunc(codes, func(code string) bool { return r.redises[0].Info("errorstat_"+code) != "" })
	})
}

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}
