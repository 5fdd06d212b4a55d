package redislock

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
	"github.com/picklock-dev/picklock/internal/dev/released"
)

// mixedFleet has a Locker of each release on the name "job". Their work logs its beginning and its end.
type mixedFleet struct {
	t      *testing.T
	client redis.UniversalClient
	locks  *Locker
	start  map[string]func(label string, turns int) // by release
}

func newMixedFleet(t *testing.T, program, address string, replicas int) *mixedFleet {
	options := redis.UniversalOptions{Addrs: []string{address}, ReadTimeout: time.Minute}
	client := connect(t, options)
	options.Username, options.Password = "locker", "secret"
	locks := newLocker(t, connect(t, options), patientLease, WithReplicas(replicas), withRecoveryWait)
	previous := exec.CommandContext(t.Context(), program, address, fmt.Sprint(replicas))
	previous.Stderr = t.Output()
	input, err := previous.StdinPipe()
	succeed(t, err, previous.Start())
	var running sync.WaitGroup
	t.Cleanup(func() {
		_ = previous.Wait()
		running.Wait()
	})
	return &mixedFleet{t, client, locks, map[string]func(string, int){
		"old": func(label string, turns int) { fmt.Fprintln(input, label, turns) },
		"new": func(label string, turns int) {
			running.Go(func() {
				for range turns {
					if err := locks.Do(t.Context(), "job", func(ctx context.Context, token int64) error {
						entry := fmt.Sprint(label, " ", token)
						client.RPush(ctx, "log", entry)
						return client.RPush(ctx, "log", entry).Err()
					}); err != nil && t.Context().Err() == nil {
						t.Error(err)
					}
				}
			})
		},
	}}
}

// turns waits for n critical sections, checks their exclusion and their tokens, and returns their labels.
func (f *mixedFleet) turns(n int) (labels []string) {
	ctx := f.t.Context()
	realserver.Await(f.t, "all turns", func() bool { return f.client.LLen(ctx, "log").Val() == int64(2*n) })
	var last, token int64
	for pair := range slices.Chunk(f.client.LRange(ctx, "log", 0, -1).Val(), 2) {
		var label string
		if _, err := fmt.Sscan(pair[0], &label, &token); err != nil || pair[0] != pair[1] || token <= last {
			f.t.Fatalf("after the token %d came %q", last, pair)
		}
		labels, last = append(labels, label), token
	}
	succeed(f.t, f.client.Del(ctx, "log").Err())
	return labels
}

func TestLockerRollingUpgrade(t *testing.T) {
	long.ForChange(t)
	servers := realserver.NewNetwork(t).Sentinel(time.Minute)
	program := released.Build(t, "testdata/previous/main.go")
	acl := []any{"ACL", "SETUSER", "locker", "on", ">secret"}
	for rule := range strings.FieldsSeq("~picklock:* resetchannels &picklock:* +publish +subscribe " + lockerCommands) {
		acl = append(acl, rule)
	}
	servers.Primary.Do(acl...)
	for replicas := range 2 {
		t.Run(fmt.Sprint("replicas=", replicas), func(t *testing.T) {
			servers.Primary.Do("FLUSHALL")
			servers.Primary.Do("CONFIG", "RESETSTAT")                                        // or the flush would cost a wait
			servers.Primary.Do("HSET", recoveryKey, servers.Primary.Info("run_id"), "0 1 0") // its start was seen long ago
			f := newMixedFleet(t, program, servers.Primary.Direct, replicas)

			// Each release follows itself and the other one.
			hold := mustAcquire(t, f.locks, "job")
			var queued []string
			for i, release := range slices.Repeat([]string{"old", "old", "new", "new"}, 3) {
				queued = append(queued, fmt.Sprint(release, i))
				f.start[release](queued[i], 1)
				awaitWaiters(t, f.locks, "job", i+1)
			}
			succeed(t, hold.Release(t.Context()))
			if served := f.turns(len(queued)); !slices.Equal(served, queued) {
				t.Errorf("queued %v, but served %v", queued, served)
			}

			// A release that starved the other would have all its turns first.
			const contenders, turns = 8, 50
			hold = mustAcquire(t, f.locks, "job")
			for i := range contenders {
				release := []string{"old", "new"}[i%2]
				f.start[release](release, turns)
			}
			awaitWaiters(t, f.locks, "job", contenders)
			succeed(t, hold.Release(t.Context()))
			later := f.turns(contenders * turns)[contenders : contenders*turns/2]
			if !slices.Contains(later, "old") || !slices.Contains(later, "new") {
				t.Errorf("one release has starved: %v", later)
			}
			realserver.Await(t, "the record to have only its header", func() bool {
				return servers.Primary.Do("ZCARD", recordKey) == int64(1)
			})
		})
	}
}

func awaitWaiters(t *testing.T, locks *Locker, name string, n int) {
	realserver.Await(t, "the waiters to queue", func() bool {
		status, err := locks.Inspect(t.Context(), name)
		return err == nil && status.Waiters == n
	})
}
