package redislock_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/alicebob/miniredis/v2"
	miniserver "github.com/alicebob/miniredis/v2/server"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl/redislock"
)

// withMiniredis runs a test in simulated time.
func withMiniredis(t *testing.T, test func(*testing.T, *miniredis.Miniredis, *redis.Options)) {
	synctest.Test(t, func(t *testing.T) {
		server := miniredis.NewMiniRedis()
		defer time.Sleep(time.Hour) // for the retries in the background to end
		defer server.Close()
		test(t, server, &redis.Options{
			Addr: "127.0.0.1:1", Protocol: 2, DisableIdentity: true,
			Dialer: func(context.Context, string, string) (net.Conn, error) { return server.Dial() },
		})
	})
}

func TestLeaderLoopQueuesAgainAndShutsDown(t *testing.T) {
	withMiniredis(t, func(t *testing.T, server *miniredis.Miniredis, options *redis.Options) {
		ctx, shutDown := context.WithCancel(t.Context())
		defer shutDown()
		terms := 0
		err := serve(ctx, options, func(ctx context.Context, _ int64) error {
			terms++
			switch terms {
			case 1:
				return errors.New("the work has failed")
			case 2:
				server.FlushAll()
			default:
				shutDown()
			}
			<-ctx.Done()
			return ctx.Err()
		})
		if err != nil || terms != 3 || server.Exists("picklock:{leader}") {
			t.Errorf("got %v after %d terms, and the keys %v", err, terms, server.Keys())
		}
	})
}

func TestLeaderLoopEndsOnARefusedPassword(t *testing.T) {
	withMiniredis(t, func(t *testing.T, server *miniredis.Miniredis, options *redis.Options) {
		server.RequireAuth("secret")
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := serve(ctx, options, func(context.Context, int64) error { return nil }); err == nil {
			t.Error("the loop has gone on until its context ended")
		}
	})
}

func TestLeaderLoopEndsOnClose(t *testing.T) {
	withMiniredis(t, func(t *testing.T, _ *miniredis.Miniredis, options *redis.Options) {
		client := redis.NewClient(options)
		defer func() { _ = client.Close() }()
		locks, err := redislock.New(client)
		if err != nil {
			t.Fatal(err)
		}
		results := make(chan error)
		for range 2 { // a leader and a waiter
			go func() {
				results <- lead(t.Context(), locks, func(ctx context.Context, _ int64) error {
					<-ctx.Done()
					return nil
				})
			}()
		}
		time.Sleep(time.Minute)
		if err := errors.Join(locks.Close(), <-results, <-results); err != nil {
			t.Error(err)
		}
	})
}

// Before each period the replication ID changes, as it does after a backup, so each run meets a grace period.
func TestPeriodicJobRunsOnceInEachPeriod(t *testing.T) {
	withMiniredis(t, func(t *testing.T, server *miniredis.Miniredis, options *redis.Options) {
		client := redis.NewClient(options)
		defer func() { _ = client.Close() }()
		_ = client.Ping(t.Context()) // starts the server
		var period, runs atomic.Int64
		server.Server().SetPreHook(func(peer *miniserver.Peer, command string, _ ...string) bool {
			if command == "INFO" {
				peer.WriteBulk(fmt.Sprintf("#\r\nrun_id:%040d\r\nmaster_replid:%040d\r\n", 0, period.Load()))
			}
			return command == "INFO"
		})
		report := func(context.Context, int64) error {
			runs.Add(1)
			time.Sleep(3 * time.Second)
			return nil
		}
		var fleet []*redislock.Locker
		for range 3 {
			locks, err := redislock.New(client, redislock.WithGrace(10*time.Second))
			if err != nil {
				t.Fatal(err)
			}
			defer locks.Close()
			fleet = append(fleet, locks)
		}
		for _, stagger := range []time.Duration{0, time.Millisecond, 700 * time.Millisecond} {
			period.Add(1)
			var instances sync.WaitGroup
			for _, locks := range fleet {
				instances.Go(func() {
					if err := runUnlessTaken(t.Context(), locks, report); err != nil {
						t.Error(err)
					}
				})
				time.Sleep(stagger)
			}
			instances.Wait()
			if runs.Load() != period.Load() {
				t.Fatalf("%d runs in %d periods", runs.Load(), period.Load())
			}
			time.Sleep(time.Hour)
		}
	})
}
