package releases

import (
	"time"

	"github.com/go-redis/redis/v8"

	"github.com/picklock-dev/picklock"
)

// redis8 returns a client of go-redis 8, for releases that do not support version 9. Its pause before a retry is fixed,
// because the jitter comes from a private generator that outlives a run.
func redis8(m *picklock.Machine, address string) *redis.Client {
	const pause = 15 * time.Millisecond
	options := &redis.Options{Addr: address, Dialer: m.Dial, MinRetryBackoff: pause, MaxRetryBackoff: pause}
	client := redis.NewClient(options)
	m.Cleanup(func() { _ = client.Close() })
	return client
}
