package redislock

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock/internal/backend"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// These tests wait for renewals in real time. Their lease leaves a slow machine 10 s for each.
const troubledLease = 18 * time.Second

// awaitRenewal fails the test unless a renewal that is sent from now on succeeds.
func awaitRenewal(t *testing.T, holds ...impl.Hold) {
	t.Helper()
	now := time.Now()
	for _, hold := range holds {
		realserver.Await(t, "a renewal", func() bool { return renewedSince(hold, now) })
		succeed(t, context.Cause(hold.Context()))
	}
}

// renewedSince is also true of a hold that has ended, so that nobody waits for its renewal.
func renewedSince(hold impl.Hold, since time.Time) bool {
	return hold.Deadline().After(since.Add(backend.Validity(troubledLease))) || hold.Context().Err() != nil
}

func troubledHold(t *testing.T, client redis.UniversalClient, name string, options ...Option) impl.Hold {
	hold := mustAcquire(t, newLocker(t, client, append(options, WithLease(troubledLease))...), name)
	t.Cleanup(func() { _ = hold.Release(t.Context()) })
	return hold
}

func TestHoldSurvivesABusyPool(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	servers := realserver.NewNetwork(t).Sentinel(time.Minute)
	var holds []impl.Hold
	for name, options := range map[string]redis.UniversalOptions{
		"direct":   {Addrs: []string{servers.Primary.Direct}, PoolSize: 2},
		"Sentinel": {Addrs: servers.Addrs, MasterName: realserver.PrimaryName, PoolSize: 2},
	} {
		client := connect(t, options)
		holds = append(holds, troubledHold(t, client, name))
		for range 2 {
			go client.BLPop(t.Context(), 0, "jobs")
		}
	}
	realserver.Await(t, "the pools to fill", func() bool { return servers.Primary.Info("blocked_clients") == "4" })
	awaitRenewal(t, holds...)
	servers.Primary.Do("RPUSH", "jobs", 1, 2, 3, 4)
}

func TestMissingReplicaLeavesHalfOfThePool(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	server := realserver.NewNetwork(t).Redis()
	client := connect(t, redis.UniversalOptions{Addrs: []string{server.Direct}, PoolSize: 8})
	locks := newLocker(t, client, WithReplicas(1))
	for i := range 30 {
		go locks.Do(t.Context(), fmt.Sprint("order:", i), noWork)
	}
	full := 0
	realserver.Await(t, "WAIT to block", func() bool {
		if blocked, _ := strconv.Atoi(server.Info("blocked_clients")); blocked > 4 {
			t.Fatalf("%d of 8 connections wait for the replica", blocked)
		} else if blocked == 4 {
			full++
		}
		return full == 20
	})
}

// stallingConn holds back the requests that contain a text, while a test wants that.
type stallingConn struct {
	net.Conn
	text    *atomic.Pointer[string]
	stalled *atomic.Int64
	resume  <-chan struct{}
}

func (c stallingConn) Write(request []byte) (int, error) {
	if text := c.text.Load(); text != nil && bytes.Contains(request, []byte(*text)) {
		c.stalled.Add(1)
		<-c.resume
	}
	return c.Conn.Write(request)
}

func TestWaitersLeaveConnectionsForTheRelease(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	server := realserver.NewNetwork(t).Redis()
	for limited, want := range map[bool]int64{true: 2, false: 4} {
		stall := stallingConn{text: new(atomic.Pointer[string]), stalled: new(atomic.Int64), resume: t.Context().Done()}
		locks := newLocker(t, connect(t, redis.UniversalOptions{
			Addrs: []string{server.Direct}, PoolSize: 4,
			Dialer: func(_ context.Context, network, address string) (_ net.Conn, err error) {
				conn := stall
				conn.Conn, err = net.Dial(network, address)
				return conn, err
			},
		}), patientLease, knowingThePool(limited))
		name := fmt.Sprint(limited)
		hold := mustAcquire(t, locks, name)
		stall.text.Store(&goredis.NewScript("", backend.AcquireScript).SHA)
		for range 20 {
			go locks.Do(t.Context(), name, noWork)
		}
		realserver.Await(t, "the waiters to stall", func() bool { return stall.stalled.Load() >= want })
		patience := map[bool]time.Duration{true: time.Minute, false: 100 * time.Millisecond}[limited]
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		if err := hold.Release(ctx); (err == nil) != limited || stall.stalled.Load() != want {
			t.Errorf("with the limit: %v; %d waiters have a connection; the release: %v", limited, stall.stalled.Load(), err)
		}
		cancel()
	}
}

// The client's own connections never time out, so only a new one finds the new primary.
func TestHoldSurvivesASilentPrimary(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	survive := func(t *testing.T, primary *realserver.Redis, options redis.UniversalOptions) {
		options.ReadTimeout = time.Hour
		hold := troubledHold(t, connect(t, options), "leader")
		realserver.Await(t, "the replica to have the key", func() bool {
			pipeline := primary.Admin.Pipeline()
			pipeline.Set(t.Context(), "{leader}", 1, 0)
			wait := pipeline.Do(t.Context(), "WAIT", 1, 100)
			_, _ = pipeline.Exec(t.Context())
			return wait.Val() == int64(1)
		})
		primary.Pause()
		defer primary.Kill()
		awaitRenewal(t, hold)
	}
	t.Run("Sentinel", func(t *testing.T) {
		t.Parallel()
		servers := realserver.NewNetwork(t).Sentinel(1500 * time.Millisecond)
		survive(t, servers.Primary, redis.UniversalOptions{Addrs: servers.Addrs, MasterName: realserver.PrimaryName})
	})
	t.Run("Cluster", func(t *testing.T) {
		t.Parallel()
		servers := realserver.NewNetwork(t).Cluster(1500*time.Millisecond, realserver.Slots-2)
		survive(t, servers.Primaries[0], redis.UniversalOptions{Addrs: servers.Addrs})
	})
}

func TestHoldFollowsItsSlotToANewShard(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	servers := realserver.NewNetwork(t).Cluster(time.Minute, realserver.Slots-2)
	source, target := servers.Primaries[0], servers.AddShard(time.Minute)
	client := connect(t, redis.UniversalOptions{Addrs: servers.Addrs})
	holds := []impl.Hold{
		troubledHold(t, client, "job"), troubledHold(t, client, "job", WithPrefix("replicated:"), WithReplicas(1)),
	}
	slot := source.Do("CLUSTER", "KEYSLOT", "job")
	target.Do("CLUSTER", "SETSLOT", slot, "IMPORTING", source.Do("CLUSTER", "MYID"))
	source.Do("CLUSTER", "SETSLOT", slot, "MIGRATING", target.Do("CLUSTER", "MYID"))
	host, port, _ := net.SplitHostPort(target.Direct)
	for _, key := range source.Do("CLUSTER", "GETKEYSINSLOT", slot, 100).([]any) {
		source.Do("MIGRATE", host, port, key, 0, time.Minute.Milliseconds())
	}
	for _, hold := range holds {
		awaitRenewal(t, hold)
	}
	for _, node := range []*realserver.Redis{target, source} {
		node.Do("CLUSTER", "SETSLOT", slot, "NODE", target.Do("CLUSTER", "MYID"))
	}
}

// Valkey 9 answers a ReadOnly client's script on a demoted primary with an error that has no code.
func TestLockerFollowsAPlannedFailover(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	servers := realserver.NewNetwork(t).Cluster(time.Minute, realserver.Slots-2)
	locks := newLocker(t, connect(t, redis.UniversalOptions{Addrs: servers.Addrs, ReadOnly: true}), patientLease)
	succeed(t, locks.Do(t.Context(), "job", noWork))
	realserver.Await(t, "the failover", func() bool {
		_ = servers.Replica.Admin.ClusterFailover(t.Context())
		time.Sleep(time.Second)
		return servers.Primaries[0].Info("role") == "slave"
	})
	succeed(t, locks.Do(t.Context(), "job", noWork))
}

// lockerCommands are those that docs/reference/lockers.md lists for an ACL, but for the two on channels.
const lockerCommands = "+eval +evalsha +time +exists +get +set +del +pexpire +pttl +hget +hset +hdel " +
	"+zadd +zcard +zrange +zrank +zrem +zremrangebyrank +zscore +wait +info"

func TestLockerNeedsOnlyTheListedCommands(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	user := func(name, rights string) string {
		return "user " + name + " on >secret ~picklock:* resetchannels " + lockerCommands + " " + rights
	}
	server := realserver.NewNetwork(t).Redis(user("listed", "&picklock:* +publish +subscribe"), user("mute", ""),
		user("earlier", "-exists"), user("timeless", "-time"), user("uninformed", "-info"))
	lockers := map[string]*Locker{}
	for _, name := range []string{"listed", "mute", "earlier", "timeless"} {
		options := redis.UniversalOptions{Addrs: []string{server.Direct}, Username: name, Password: "secret"}
		lockers[name] = newLocker(t, connect(t, options), patientLease)
	}
	crowd(t, server.Admin, lockers["listed"], "a", 10)
	crowd(t, server.Admin, lockers["earlier"], "b", 10)
	if err := lockers["timeless"].Do(t.Context(), "c", noWork); !goredis.Permanent(err) {
		t.Errorf("without TIME: %v", err)
	}

	// The server is new, so a Locker with default options waits.
	for _, name := range []string{"listed", "uninformed"} {
		options := redis.UniversalOptions{Addrs: []string{server.Direct}, Username: name, Password: "secret"}
		_, err := newLocker(t, connect(t, options), patientLease, withRecoveryWait).TryAcquire(t.Context(), "d"+name)
		if !errors.Is(err, ErrGracePeriod) {
			t.Errorf("%s on a new server: %v", name, err)
		}
	}

	// A release that may not publish makes later waiters poll, also those that have a subscription.
	for holder, want := range map[string]bool{"listed": false, "mute": true} {
		hold := mustAcquire(t, lockers[holder], holder)
		var waiter sync.WaitGroup
		waiter.Go(func() {
			if err := lockers["listed"].Do(t.Context(), holder, func(context.Context, int64) error {
				if poll := queueAndCrash(t, server.Admin, holder); poll != want {
					t.Errorf("after a release by %s, a waiter polls: %v", holder, poll)
				}
				return nil
			}); err != nil {
				t.Error(err)
			}
		})
		awaitWaiters(t, lockers["listed"], holder, 1)
		succeed(t, hold.Release(t.Context()))
		waiter.Wait()
	}
}

func TestMissingReplicaBlocksNoOtherLocker(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	server := realserver.NewNetwork(t).Redis()
	go newLocker(t, server.Admin, patientLease, WithReplicas(1)).Do(t.Context(), "job", noWork)
	realserver.Await(t, "the grant", func() bool { return server.Do("EXISTS", "picklock:{job}") == int64(1) })
	succeed(t, newLocker(t, server.Admin, patientLease).Do(within(t, time.Minute), "job", noWork))
}

func TestMissingReplicaWithShortReadTimeout(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	server := realserver.NewNetwork(t).Redis()
	client := connect(t, redis.UniversalOptions{Addrs: []string{server.Direct}, ReadTimeout: 900 * time.Millisecond})
	locks := newLocker(t, client, WithReplicas(1))
	realserver.Await(t, "an error that names the replicas", func() bool {
		_, err := locks.TryAcquire(t.Context(), "job")
		return err != nil && strings.Contains(err.Error(), "too few replicas")
	})
}

// A promoted replica has no replica of its own, so WAIT fails just when a rival is most likely.
func TestRivalEndsAHoldWhoseReplicaIsMissing(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	servers := realserver.NewNetwork(t).Sentinel(time.Minute)
	hold := troubledHold(t, servers.Primary.Admin, "job", WithReplicas(1))
	servers.Replica.Kill()
	servers.Primary.Do("SET", "picklock:{job}", "rival 1")
	<-hold.Context().Done()
	if err := context.Cause(hold.Context()); !errors.Is(err, ErrLost) || !strings.Contains(err.Error(), "another owner") {
		t.Errorf("the hold has ended with %v", err)
	}
}
