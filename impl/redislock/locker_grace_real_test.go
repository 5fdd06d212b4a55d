package redislock

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// takeoverLease leaves a slow machine about 5 s to inject a fault while the first hold lasts.
const takeoverLease = 9 * time.Second

// takeover is one attempt to take a lock from its holder, on real servers.
type takeover struct {
	t       *testing.T
	network *realserver.Network
	options []Option
}

func (o *takeover) locker(server *realserver.Redis, machine *realserver.Node) *Locker {
	client := connect(o.t, redis.UniversalOptions{Addrs: []string{server.Addr}, Dialer: machine.Dial})
	return newLocker(o.t, client, o.options...)
}

// hold takes the lock for the second time, and calls between before that.
func (o *takeover) hold(server *realserver.Redis, between func()) (impl.Hold, *realserver.Node) {
	machine := o.network.Node()
	locks := o.locker(server, machine)
	succeed(o.t, locks.Do(o.t.Context(), "job", noWork))
	between()
	hold := mustAcquire(o.t, locks, "job")
	o.t.Cleanup(func() { _ = hold.Release(within(o.t, 0)) })
	return hold, machine
}

// overlaps reports whether a rival enters while the first hold lasts.
func (o *takeover) overlaps(first impl.Hold, server *realserver.Redis) (overlap bool) {
	rival := o.locker(server, o.network.Node())
	succeed(o.t, rival.Do(within(o.t, 2*time.Minute), "job", func(_ context.Context, token int64) error {
		overlap = first.Context().Err() == nil
		if token <= first.Token() {
			o.t.Errorf("the token %d follows %d", token, first.Token())
		}
		return nil
	}))
	return overlap
}

// onOneServer cuts the holder off, so that it works until its deadline, and then injects the fault.
func (o *takeover) onOneServer(server *realserver.Redis, fault func(*realserver.Redis)) bool {
	hold, machine := o.hold(server, func() { server.Do("SAVE") })
	o.network.Partition(machine)
	fault(server)
	return o.overlaps(hold, server)
}

func (o *takeover) follow(replica, primary *realserver.Redis) {
	host, port, _ := net.SplitHostPort(primary.Addr)
	if err := replica.Admin.Do(o.t.Context(), "REPLICAOF", host, port).Err(); err != nil {
		o.t.Error(err)
	}
}

func (o *takeover) awaitReplicas(primary *realserver.Redis, replicas int64) {
	realserver.Await(o.t, "the replicas", func() bool {
		pipeline := primary.Admin.Pipeline()
		pipeline.Incr(o.t.Context(), "writes")
		wait := pipeline.Do(o.t.Context(), "WAIT", replicas, 100)
		_, _ = pipeline.Exec(o.t.Context())
		return wait.Val() == replicas
	})
}

// afterFailback takes the lock on a promoted replica, and then makes the first server the primary again.
func (o *takeover) afterFailback(wasDemoted bool) bool {
	first, second, third := o.network.Redis(), o.network.Redis(), o.network.Redis()
	o.follow(second, first)
	o.follow(third, first)
	o.awaitReplicas(first, 2)
	succeed(o.t, o.locker(first, o.network.Node()).Do(o.t.Context(), "job", noWork))
	second.Do("REPLICAOF", "NO", "ONE")
	o.follow(third, second)
	o.awaitReplicas(second, 1)
	hold, machine := o.hold(second, func() {
		if wasDemoted {
			o.follow(first, second)
			o.awaitReplicas(second, 2)
			o.network.Cut(first.Node, second.Node) // it must not get the lock key
		}
	})
	o.network.Partition(machine)
	first.Do("REPLICAOF", "NO", "ONE")
	o.follow(third, first)
	return o.overlaps(hold, first)
}

// afterFailover promotes a replica that has the ledger but not the hold. The other replica follows it after a delay.
func (o *takeover) afterFailover(primaryGoesOn bool, delay time.Duration) bool {
	o.options = append(o.options, WithReplicas(1))
	primary, promoted, other := o.network.Redis(), o.network.Redis(), o.network.Redis()
	o.follow(promoted, primary)
	o.follow(other, primary)
	o.awaitReplicas(primary, 2)
	hold, machine := o.hold(primary, func() {
		o.awaitReplicas(primary, 2)
		o.network.Cut(promoted.Node, primary.Node)
	})
	if !primaryGoesOn {
		o.network.Partition(machine)
		primary.Kill()
	}
	promoted.Do("REPLICAOF", "NO", "ONE")
	defer time.AfterFunc(delay, func() { o.follow(other, promoted) }).Stop()
	return o.overlaps(hold, promoted)
}

// steppingServer starts a server whose clock jumps when the returned function is called.
func (o *takeover) steppingServer() (*realserver.Redis, func(*realserver.Redis)) {
	dir := o.t.TempDir()
	library, program := filepath.Join(dir, "clockstep.so"), filepath.Join(dir, "server")
	compile := exec.CommandContext(o.t.Context(), long.Program(o.t, "cc"), "-shared", "-fPIC", "-o", library,
		"testdata/clockstep.c")
	compile.Stderr = o.t.Output()
	script := fmt.Sprintf("LD_PRELOAD=%q exec %q \"$@\"\n", library, long.Program(o.t, "redis-server"))
	succeed(o.t, compile.Run(), os.WriteFile(program, []byte("#!/bin/sh\n"+script), 0o700))
	return o.network.RedisProgram(program), func(server *realserver.Redis) {
		succeed(o.t, os.WriteFile(filepath.Join(server.Dir, "ahead"), nil, 0o600))
	}
}

func restartServer(server *realserver.Redis) {
	server.Kill()
	server.Start()
	server.AwaitServing()
}

func (o *takeover) evict(policy string, keys ...any) bool {
	return o.onOneServer(o.network.Redis("maxmemory-policy "+policy), func(server *realserver.Redis) {
		evictAll(o.t, server, keys...)
	})
}

// evictAll evicts what the server's policy allows, which must include the keys.
func evictAll(t *testing.T, server *realserver.Redis, keys ...any) {
	server.Do("CONFIG", "SET", "maxmemory", 1)
	exists := append([]any{"EXISTS"}, keys...)
	realserver.Await(t, "the eviction", func() bool { return server.Do(exists...) == int64(0) })
	server.Do("CONFIG", "SET", "maxmemory", 0)
}

var takeovers = map[string]func(*takeover) (overlap bool){
	"empty restart": func(o *takeover) bool {
		return o.onOneServer(o.network.Redis(), func(server *realserver.Redis) {
			succeed(o.t, os.Remove(filepath.Join(server.Dir, "dump.rdb")))
			restartServer(server)
		})
	},
	"old snapshot": func(o *takeover) bool { return o.onOneServer(o.network.Redis(), restartServer) },
	"FLUSHALL": func(o *takeover) bool {
		return o.onOneServer(o.network.Redis(), func(server *realserver.Redis) { server.Do("FLUSHALL") })
	},
	"eviction of the key":    func(o *takeover) bool { return o.evict("volatile-lru", "picklock:{job}") },
	"eviction of everything": func(o *takeover) bool { return o.evict("allkeys-lru", "picklock:{job}", ledgerKey) },
	"clock step":             func(o *takeover) bool { return o.onOneServer(o.steppingServer()) },
	"lagging replica":        func(o *takeover) bool { return o.afterFailover(false, 0) },
	// A grace period that began with the promotion would be over while the old primary still has its replica.
	"primary goes on": func(o *takeover) bool { return o.afterFailover(true, takeoverLease*3/2) },
}

func TestGraceKeepsOneHolderOnRealServers(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	for name, overlaps := range takeovers {
		for _, grace := range []time.Duration{takeoverLease, 0} {
			t.Run(fmt.Sprintf("%s/grace=%v", name, grace), func(t *testing.T) {
				t.Parallel()
				o := &takeover{t, realserver.NewNetwork(t), []Option{WithLease(takeoverLease), WithGrace(grace)}}
				if got, want := overlaps(o), grace == 0; got != want {
					t.Errorf("two holders: %v, want %v", got, want)
				}
			})
		}
	}
}

// The guide states this limit and its remedy. A server that was never demoted keeps both of its IDs, and so its ledger.
func TestGraceCoversAFailbackOnlyAfterADemotion(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	for _, wasDemoted := range []bool{true, false} {
		t.Run(fmt.Sprint("demoted=", wasDemoted), func(t *testing.T) {
			t.Parallel()
			options := []Option{WithLease(takeoverLease), WithGrace(takeoverLease), WithReplicas(1)}
			o := &takeover{t, realserver.NewNetwork(t), options}
			if got, want := o.afterFailback(wasDemoted), !wasDemoted; got != want {
				t.Errorf("two holders: %v, want %v", got, want)
			}
		})
	}
}

// graceCommands are those that docs/reference/lockers.md adds to the ACL for WithGrace.
const graceCommands = "+hmget +hlen +hscan"

func TestGraceOnARestrictedServer(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	network := realserver.NewNetwork(t)
	server := network.Redis(
		"user listed on >secret ~picklock:* resetchannels "+lockerCommands+" "+graceCommands,
		"user cautious on >secret ~picklock:* +@all -@dangerous")
	as := func(user string) *Locker {
		options := redis.UniversalOptions{Addrs: []string{server.Direct}, Username: user, Password: "secret"}
		return newLocker(t, connect(t, options), WithLease(time.Second), WithGrace(time.Second))
	}
	if err := as("cautious").Do(within(t, time.Minute), "a", noWork); !errors.Is(err, goredis.ErrNoInfo) {
		t.Errorf("without INFO: %v", err)
	}

	// The entries of crashed holders fill several pages.
	var fields []any
	for i := range 3000 {
		fields = append(fields, fmt.Sprint("=picklock:{order:", i, "}"), "crashed 0")
	}
	server.Do(append([]any{"HSET", ledgerKey}, fields...)...)
	_, err := as("listed").TryAcquire(t.Context(), "b")
	if !errors.Is(err, ErrGracePeriod) {
		t.Errorf("at the first use: %v", err)
	}
	realserver.Await(t, "the entries to go", func() bool { return server.Do("HLEN", ledgerKey) == int64(ledgerFields) })
	err = as("listed").Do(within(t, time.Minute), "b", noWork)
	if err != nil && !errors.Is(err, ErrLost) { // a slow machine can lose so short a hold
		t.Error(err)
	}

	node := network.Redis("cluster-enabled yes", "cluster-require-full-coverage no")
	node.Do("CLUSTER", "ADDSLOTS", node.Do("CLUSTER", "KEYSLOT", "job"), node.Do("CLUSTER", "KEYSLOT", ledgerKey))
	err = newLocker(t, node.Admin, WithGrace(defaultLease)).Do(within(t, time.Minute), "job", noWork)
	if !errors.Is(err, goredis.ErrGraceOnCluster) {
		t.Errorf("on a node of a Cluster: %v", err)
	}
}

const benchmarkLease = 2 * time.Second

func BenchmarkGrace(b *testing.B)        { benchmarkSafeguard(b, WithGrace(benchmarkLease)) }
func BenchmarkRecoveryWait(b *testing.B) { benchmarkSafeguard(b, withRecoveryWait) }

// benchmarkSafeguard reports the grants per second of a Locker with an option, and of one that never waits. They take
// turns, so that other work on the machine affects both alike. Each contender has a Locker of its own, and critical
// sections are empty.
func benchmarkSafeguard(b *testing.B, safeguard Option) {
	const turn = 100 * time.Millisecond
	server := realserver.NewNetwork(b).Redis()
	fleet := func(contenders int, prefix string, option Option) (lockers []*Locker) {
		for range contenders {
			client := redis.NewClient(&redis.Options{Addr: server.Direct})
			locks, err := New(client, WithLease(benchmarkLease), WithPrefix(prefix), WithoutRecoveryWait(), option)
			if err == nil {
				err = locks.Do(b.Context(), "job", noWork) // waits for the new server
			}
			if err != nil {
				b.Fatal(err)
			}
			b.Cleanup(func() { _ = errors.Join(locks.Close(), client.Close()) })
			lockers = append(lockers, locks)
		}
		return lockers
	}
	for _, contenders := range []int{1, 16} {
		b.Run(fmt.Sprint("contenders=", contenders), func(b *testing.B) {
			plain, guarded := fleet(contenders, "plain:", nil), fleet(contenders, "guarded:", safeguard)
			var without, with float64
			for b.Loop() {
				without += grantRate(b, plain, turn)
				with += grantRate(b, guarded, turn)
			}
			b.ReportMetric(without/float64(b.N), "plain-grants/s")
			b.ReportMetric(with/float64(b.N), "guarded-grants/s")
			b.ReportMetric(with/without, "ratio")
		})
	}
}

func grantRate(b *testing.B, lockers []*Locker, turn time.Duration) float64 {
	var grants atomic.Int64
	var contenders sync.WaitGroup
	began := time.Now()
	for _, locks := range lockers {
		contenders.Go(func() {
			for time.Since(began) < turn {
				if err := locks.Do(b.Context(), "job", noWork); err != nil {
					b.Error(err)
					return
				}
				grants.Add(1)
			}
		})
	}
	contenders.Wait()
	return float64(grants.Load()) / time.Since(began).Seconds()
}
