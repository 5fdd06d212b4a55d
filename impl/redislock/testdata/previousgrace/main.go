// Command previousgrace is built with the previous release. Its arguments are the grace period, the
// name of the primary and the addresses of the Sentinels. For each line of its input it takes the lock once, and prints
// the token.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl/redislock"
)

func main() {
	grace, _ := time.ParseDuration(os.Args[1])
	client := redis.NewFailoverClient(&redis.FailoverOptions{MasterName: os.Args[2], SentinelAddrs: os.Args[3:]})
	locks, err := redislock.New(client, redislock.WithLease(grace), redislock.WithGrace(grace), redislock.WithReplicas(1))
	if err != nil {
		log.Fatal(err)
	}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
		var token int64
		err := locks.Do(ctx, "job", func(_ context.Context, granted int64) error {
			token = granted
			return nil
		})
		cancel()
		if err != nil && !errors.Is(err, redislock.ErrLost) { // a slow machine can lose a hold
			log.Fatal(err)
		}
		fmt.Println(token)
	}
}
