package redislock_test

import (
	"context"
	"fmt"
	"log"

	"github.com/alicebob/miniredis/v2"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl/redislock"
)

func ExampleLocker() {
	server, err := miniredis.Run() // in place of a real server
	if err != nil {
		log.Fatal(err)
	}
	defer server.Close()
	client := redis.NewClient(&redis.Options{Addr: server.Addr()})
	defer client.Close()

	locks, err := redislock.New(client)
	if err != nil {
		log.Fatal(err)
	}
	defer locks.Close()

	err = locks.Do(context.Background(), "orders", func(ctx context.Context, token int64) error {
		_, err := locks.TryAcquire(context.Background(), "orders")
		fmt.Println(err)

		// ctx carries the hold, so this call re-enters.
		return locks.Do(ctx, "orders", func(_ context.Context, inner int64) error {
			fmt.Println("same token:", inner == token)
			return nil
		})
	})
	fmt.Println(err)
	// Output:
	// redislock: acquire "orders": the lock is taken
	// same token: true
	// <nil>
}
