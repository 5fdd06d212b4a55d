package redislock

import (
	"context"
	"net"
	"testing"

	"github.com/alicebob/miniredis/v2"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// onEachServer runs a test on miniredis and on a real Redis, each empty and behind an unmodified go-redis client.
func onEachServer(t *testing.T, test func(t *testing.T, client *redis.Client)) {
	t.Run("miniredis", func(t *testing.T) {
		server := miniredis.NewMiniRedis()
		t.Cleanup(server.Close)
		client := redis.NewClient(&redis.Options{
			Addr:            "127.0.0.1:1",
			Dialer:          func(context.Context, string, string) (net.Conn, error) { return server.Dial() },
			MaxRetries:      -1,
			DisableIdentity: true,
		})
		t.Cleanup(func() { client.Close() })
		test(t, client)
	})
	t.Run("redis", func(t *testing.T) {
		client := redis.NewClient(&redis.Options{Addr: realRedisAddress(t), MaxRetries: -1, DisableIdentity: true})
		t.Cleanup(func() { client.Close() })
		test(t, client)
	})
}

func realRedisAddress(t *testing.T) string { return realserver.NewNetwork(t).Redis().Direct }
