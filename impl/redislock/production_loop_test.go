package redislock_test

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/alicebob/miniredis/v2"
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
