package runner

import (
	"context"

	goredis "github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/scenarios"
)

// NewRedisClient makes a machine's go-redis client from its [RedisOptions], and gives its pool the idle connections of
// the scenario. During a partition, a request then leaves on one of them, where it would otherwise wait for a dial.
func NewRedisClient(machine context.Context, options *goredis.Options) *goredis.Client {
	client := goredis.NewClient(options)
	fillPool(machine, client)
	return client
}

func fillPool(machine context.Context, client *goredis.Client) {
	s, ok := machine.Value(scenarioKey{}).(*scenarios.Scenario)
	if !ok {
		return
	}
	var taken []*goredis.Conn
	for range min(s.IdleConnections, client.Options().PoolSize) {
		conn := client.Conn()
		taken = append(taken, conn)
		if conn.Ping(machine).Err() != nil { // the lock meets that fault by itself
			break
		}
	}
	for _, conn := range taken {
		_ = conn.Close() // it returns to the pool
	}
}
