package redislock

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl/redislock/internal/backend"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// patientLease keeps a slow machine from losing a hold.
var patientLease = WithLease(5 * time.Minute)

func connect(t *testing.T, options redis.UniversalOptions) redis.UniversalClient {
	client := redis.NewUniversalClient(&options)
	t.Cleanup(func() { _ = client.Close() })
	return client
}

// crowd queues waiters behind a holder, cancels every fifth, and checks that the others enter one at a time.
func crowd(t *testing.T, client redis.UniversalClient, locks *Locker, name string, waiters int) {
	hold, key := mustAcquire(t, locks, name), config{Config: backend.Config{Prefix: defaultPrefix}}.key(name)
	impatient, cancel := context.WithCancel(t.Context())
	var staying, leaving sync.WaitGroup
	var inside, last atomic.Int64
	for i := range waiters {
		ctx, group, want := t.Context(), &staying, error(nil)
		if i%5 == 0 {
			ctx, group, want = impatient, &leaving, context.Canceled
		}
		group.Go(func() {
			if err := locks.Do(ctx, name, func(ctx context.Context, token int64) error {
				defer inside.Add(-1)
				if inside.Add(1) != 1 || last.Swap(token) >= token {
					t.Error("two holders, or a token that does not rise")
				}
				time.Sleep(100 * time.Microsecond)
				return locks.Do(ctx, name, noWork)
			}); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		})
	}
	realserver.Await(t, "all to queue", func() bool {
		return client.ZCard(t.Context(), key+":queue").Val() == int64(waiters)
	})
	cancel()
	leaving.Wait()
	succeed(t, hold.Release(t.Context()))
	staying.Wait()
}

func lockerGoroutines() int {
	stacks := make([]byte, 1<<22)
	return strings.Count(string(stacks[:runtime.Stack(stacks, true)]), "impl/internal/locker.Production")
}

func TestLockerLeavesNothingBehind(t *testing.T) {
	long.ForChange(t)
	server := realserver.NewNetwork(t).Redis()
	client := connect(t, redis.UniversalOptions{Addrs: []string{server.Direct}})
	locks := newLocker(t, client, patientLease)
	crowd(t, client, locks, "job", 500)
	heap := func() int64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapObjects)
	}
	const names = 10_000
	before := heap()
	for i := range names {
		succeed(t, locks.Do(t.Context(), fmt.Sprint("order:", i), noWork))
	}
	if grown := heap() - before; grown > names/2 {
		t.Errorf("%d names leave %d objects", names, grown)
	}
	realserver.Await(t, "all goroutines but the subscriber to end", func() bool { return lockerGoroutines() <= 1 })
	succeed(t, locks.Close())
	realserver.Await(t, "the subscription to end", func() bool {
		return lockerGoroutines() == 0 && server.Info("pubsub_channels") == "0"
	})
	server.Do("DEL", "picklock:{job}:ended") // a waiter may have been cancelled during a request
	// Only the token of each name is left, and it expires.
	if got, want := server.Info("db0"), fmt.Sprintf("keys=%d,expires=%[1]d,", names+1); !strings.HasPrefix(got, want) {
		t.Errorf("the server has %s, want %s", got, want)
	}
	t.Log("the server uses", server.Info("used_memory_dataset"), "bytes")
}

func TestLockerWithAccessControl(t *testing.T) {
	long.ForChange(t)
	server := realserver.NewNetwork(t).Redis(
		"user all on >secret ~picklock:* resetchannels &picklock:* +@all",
		"user mute on >secret ~picklock:* resetchannels +@all",
		"user stranger on >secret ~other:* +@all", "user other on >different +@all")
	for user, code := range map[string]string{"all": "", "mute": "", "stranger": "NOPERM", "other": "WRONGPASS"} {
		client := connect(t, redis.UniversalOptions{Addrs: []string{server.Addr}, Username: user, Password: "secret"})
		locks := newLocker(t, client, patientLease)
		if code == "" {
			crowd(t, client, locks, user, 10)
		} else if err := locks.Do(t.Context(), user, noWork); !goredis.Replied(err, code) {
			t.Errorf("%s: got %v, want %s", user, err, code)
		}
	}
}

func TestLockerBehindSentinel(t *testing.T) {
	long.ForChange(t)
	servers := realserver.NewNetwork(t).Sentinel(time.Minute)
	options := redis.UniversalOptions{Addrs: servers.Addrs, MasterName: realserver.PrimaryName}
	client := connect(t, options)
	crowd(t, client, newLocker(t, client, patientLease, WithReplicas(1)), "job", 10)
	if _, err := newLocker(t, client, WithReplicas(2)).TryAcquire(t.Context(), "two"); err == nil {
		t.Error("one replica counts as two")
	}
	options.MasterName = "typo"
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := newLocker(t, connect(t, options)).Do(ctx, "job", noWork); !errors.Is(err, goredis.ErrUnknownPrimary) {
		t.Errorf("an unknown MasterName: %v", err)
	}
}

func TestOnARealCluster(t *testing.T) {
	long.ForChange(t)
	servers := realserver.NewNetwork(t).Cluster(time.Minute, realserver.Slots/3)
	client := connect(t, redis.UniversalOptions{Addrs: servers.Addrs})
	locks := newLocker(t, client, patientLease)
	mistaken, redirections := newLocker(t, connect(t, redis.UniversalOptions{Addrs: servers.Addrs[:1]})), 0
	for _, name := range []string{"a", "a:token", "a}:token", "}", "%7D", "{}", "{a}", "a b\n\x00\xff"} {
		crowd(t, client, locks, name, 3)
		defer mustAcquire(t, locks, name).Release(t.Context()) // a later name must not collide with it
		if _, err := mistaken.TryAcquire(t.Context(), name); errors.Is(err, goredis.ErrNotClusterClient) {
			redirections++
		}
	}
	if redirections == 0 {
		t.Error("a client of one node is not told that it needs a ClusterClient")
	}
}
