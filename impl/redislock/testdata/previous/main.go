// Command previous is built with the previous release, for a rolling upgrade. Its arguments are the address of Redis and
// the number of replicas. Each line of its input, "label turns", starts a goroutine that takes the lock so often.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl/redislock"
)

func main() {
	client := redis.NewClient(&redis.Options{Addr: os.Args[1], ReadTimeout: time.Minute})
	replicas, _ := strconv.Atoi(os.Args[2])
	locks, err := redislock.New(client, redislock.WithLease(5*time.Minute), redislock.WithReplicas(replicas))
	if err != nil {
		log.Fatal(err)
	}
	for {
		var label string
		var turns int
		if _, err := fmt.Scanln(&label, &turns); err != nil {
			return
		}
		go func() {
			for range turns {
				if err := locks.Do(context.Background(), "job", func(ctx context.Context, token int64) error {
					entry := fmt.Sprint(label, " ", token)
					client.RPush(ctx, "log", entry)
					return client.RPush(ctx, "log", entry).Err()
				}); err != nil {
					log.Fatal(err)
				}
			}
		}()
	}
}
