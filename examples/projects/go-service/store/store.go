// Package store has the service's Redis client.
package store

import (
	"cmp"
	"os"

	"github.com/redis/go-redis/v9"
)

// Redis is shared by the whole process. The directive gives each simulated process its own.
//
//picklock:per-process
var Redis = redis.NewClient(&redis.Options{Addr: cmp.Or(os.Getenv("REDIS_ADDR"), "localhost:6379")})
