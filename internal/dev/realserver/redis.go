package realserver

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

// Redis is a Redis server or a sentinel.
type Redis struct {
	*Server
	Admin *redis.Client // is never partitioned, and waits for a slow machine
}

// Redis starts a server without persistence. The arguments are further lines of its configuration.
func (n *Network) Redis(config ...string) *Redis { return startRedis(n.newServer(), config) }

// RedisProgram is Redis for another program than the redis-server on PATH, and with flags as its configuration.
func (n *Network) RedisProgram(path string, flags ...string) *Redis {
	return startRedisProgram(n.newServer(), path, nil, flags)
}

func startRedis(s *Server, config []string, flags ...string) *Redis {
	s.t.Helper()
	return startRedisProgram(s, long.Program(s.t, "redis-server"), config, flags)
}

func startRedisProgram(s *Server, path string, config, flags []string) *Redis {
	s.t.Helper()
	file := s.writeFile("redis.conf", append([]string{
		"bind " + s.ip, fmt.Sprint("port ", directPort), since7("bind-source-addr " + s.ip), "protected-mode no",
		"replica-announce-ip " + s.ip, fmt.Sprint("replica-announce-port ", clientPort),
		`save ""`, "repl-diskless-sync-delay 0",
	}, config...)...)
	s.command = append([]string{path, file}, flags...)
	s.serving = func() bool {
		reply := s.ask("PING\r\nQUIT\r\n")
		return strings.HasPrefix(reply, "+PONG") || strings.HasPrefix(reply, "-NOAUTH")
	}
	s.Start()
	s.AwaitServing()
	admin := redis.NewClient(&redis.Options{Addr: s.Direct, ReadTimeout: time.Minute})
	s.t.Cleanup(func() { _ = admin.Close() })
	return &Redis{s, admin}
}

// Do sends a command that must succeed.
func (r *Redis) Do(command ...any) any {
	r.t.Helper()
	reply, err := r.Admin.Do(context.Background(), command...).Result()
	if err != nil {
		r.t.Fatalf("%v: %v", command, err)
	}
	return reply
}

// Info returns a field of INFO, or "" if there is none.
func (r *Redis) Info(field string) string {
	return valueOf(r.Admin.Info(context.Background()).Val(), field)
}

// awaitReplica returns once the primary streams its writes to a replica.
func (r *Redis) awaitReplica() {
	Await(r.t, "replication", func() bool {
		r.Do("PUBLISH", "replication", "") // advances the offset outside a Cluster
		replica := r.Info("slave0")
		return strings.Contains(replica, "state=online") && !strings.Contains(replica, "offset=0,")
	})
}

// PrimaryName is the name by which the sentinels know the primary.
const PrimaryName = "primary"

// Sentinel is a primary and a replica that three sentinels watch. The fields name the roles at the start.
type Sentinel struct {
	Primary, Replica *Redis
	Sentinels        []*Redis
	Addrs            []string // of the sentinels
}

// Sentinel starts servers that fail over when the primary has not answered for the given time.
func (n *Network) Sentinel(downAfter time.Duration) *Sentinel {
	g := &Sentinel{Primary: n.Redis()}
	g.Replica = n.Redis(fmt.Sprint("replicaof ", g.Primary.ip, " ", clientPort))
	g.Primary.awaitReplica()
	for range 3 {
		s := n.newServer()
		g.Addrs = append(g.Addrs, s.Addr)
		g.Sentinels = append(g.Sentinels, startRedis(s, []string{
			"sentinel announce-ip " + s.ip, fmt.Sprint("sentinel announce-port ", clientPort),
			fmt.Sprintf("sentinel monitor %s %s %d 2", PrimaryName, g.Primary.ip, clientPort),
			fmt.Sprintf("sentinel down-after-milliseconds %s %d", PrimaryName, downAfter.Milliseconds()),
			fmt.Sprintf("sentinel failover-timeout %s %d", PrimaryName, 3*downAfter.Milliseconds()),
		}, "--sentinel"))
	}
	for _, s := range g.Sentinels {
		Await(n.t, "the sentinels", func() bool { return strings.HasSuffix(s.Info("master0"), "slaves=1,sentinels=3") })
	}
	return g
}

// Slots is the number of hash slots of a Cluster.
const Slots = 16384

// Cluster is a Redis Cluster of three shards. The fields name the roles at the start.
type Cluster struct {
	Primaries []*Redis
	Replica   *Redis   // of the first primary
	Addrs     []string // of the primaries
}

// Cluster starts a Cluster whose first shard has the given number of slots. The other two share the rest.
func (n *Network) Cluster(nodeTimeout time.Duration, slots int) *Cluster {
	c := &Cluster{Replica: n.clusterNode(nodeTimeout)}
	all := []*Redis{c.Replica}
	bounds := []int{0, slots, (slots + Slots) / 2, Slots}
	for i := range 3 {
		s := n.clusterNode(nodeTimeout)
		s.Do("CLUSTER", "SET-CONFIG-EPOCH", i+1)
		s.addSlots(bounds[i], bounds[i+1])
		c.Primaries, c.Addrs, all = append(c.Primaries, s), append(c.Addrs, s.Addr), append(all, s)
	}
	for _, s := range all {
		for _, other := range all {
			id := other.Do("CLUSTER", "MYID").(string)
			Await(n.t, "the nodes to meet", func() bool {
				known := s.clusterReports("NODES", id)
				if !known {
					s.Do("CLUSTER", "MEET", other.ip, clientPort, busPort)
				}
				return known
			})
		}
	}
	c.Replica.Do("CLUSTER", "REPLICATE", c.Primaries[0].Do("CLUSTER", "MYID"))
	c.Primaries[0].awaitReplica()
	Await(n.t, "the Cluster to form", func() bool {
		return !slices.ContainsFunc(all, func(s *Redis) bool {
			return !s.clusterReports("INFO", "cluster_state:ok") || !s.clusterReports("NODES", "slave")
		})
	})
	return c
}

func (n *Network) clusterNode(timeout time.Duration) *Redis {
	s := n.newServer()
	s.relays = append(s.relays, s.inbound(busPort, ownBusPort()))
	return startRedis(s, []string{
		"cluster-enabled yes", fmt.Sprint("cluster-node-timeout ", timeout.Milliseconds()),
		since7(fmt.Sprint("cluster-port ", directBusPort)), "cluster-announce-ip " + s.ip,
		fmt.Sprint("cluster-announce-port ", clientPort), fmt.Sprint("cluster-announce-bus-port ", busPort),
		"cluster-replica-validity-factor 0", "cluster-allow-replica-migration no", "repl-ping-replica-period 1",
	})
}

func (r *Redis) clusterReports(subcommand, text string) bool {
	return strings.Contains(fmt.Sprint(r.Do("CLUSTER", subcommand)), text)
}
