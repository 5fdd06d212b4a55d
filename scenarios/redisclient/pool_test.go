package redisclient

import (
	"testing"

	"github.com/alicebob/miniredis/v2"
	goredis "github.com/redis/go-redis/v9"
)

func TestIdleConnections(t *testing.T) {
	server := miniredis.RunT(t)
	for _, test := range []struct{ idle, poolSize, want int }{{0, 10, 1}, {3, 10, 3}, {3, 2, 2}} {
		machine := WithSettings(t.Context(), Settings{IdleConnections: test.idle})
		client := New(machine, &goredis.Options{Addr: server.Addr(), PoolSize: test.poolSize})
		before := client.PoolStats().TotalConns
		err := client.Set(machine, "key", "value", 0).Err()
		if idle := int(client.PoolStats().IdleConns); err != nil || before != 0 || idle != test.want {
			t.Errorf("%+v: %d connections before the first command, and %d idle ones after it: %v", test, before, idle, err)
		}
		_ = client.Close()
	}
}
