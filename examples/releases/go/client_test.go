package releases

import (
	"github.com/go-redis/redis/v8"

	"github.com/picklock-dev/picklock"
)

// redis8 returns a client of go-redis 8 with its default settings, for releases that do not support version 9.
func redis8(m *picklock.Machine, address string) *redis.Client {
	client := redis.NewClient(&redis.Options{Addr: address, Dialer: m.Dial})
	m.Cleanup(func() { _ = client.Close() })
	return client
}
