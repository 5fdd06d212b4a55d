package backend

import (
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
)

func TestRedirectFindsTheTarget(t *testing.T) {
	for reply, want := range map[impl.RedisError]string{
		"ASK 1 10.0.0.2:7000": "10.0.0.2:7000", "ASK 1 ::1:7000": "[::1]:7000", "ASK 1 [::1]:7000": "[::1]:7000",
		"MOVED 1 :7000": "source:7000",
	} {
		b := redirect(nil, &redis.Options{Addr: "source:6379"}, keyCommand{}, reply)[0]
		if b.server.Addr != want || b.asking != (reply[0] == 'A') {
			t.Errorf("%s: got %s, asking: %v", reply, b.server.Addr, b.asking)
		}
	}
}
