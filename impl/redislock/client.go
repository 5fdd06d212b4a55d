package redislock

import (
	"context"
	"fmt"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// GoRedis is the part of a go-redis client that is used. *redis.Client, *redis.ClusterClient, *redis.Conn and
// redis.UniversalClient have it.
type GoRedis interface {
	Do(ctx context.Context, args ...any) *redis.Cmd
}

// FromGoRedis makes a go-redis client serve a lock.
//
// By default go-redis resends a command whose reply was lost. The two GETSET locks that keep their bugs then take their
// own first execution for a rival's, unless MaxRetries is -1. The other locks work with any options.
//
// For a *redis.Client or a *redis.ClusterClient the result is an impl.RedisSubscriber. Each subscription has a
// connection of its own.
func FromGoRedis(client GoRedis) impl.Redis {
	if single, ok := client.(*redis.Client); ok {
		return goRedisSubscriber{goredis.Adapter{Client: client}, single.Options()}
	}
	if _, isCluster := client.(goredis.Cluster); isCluster {
		if universal, ok := client.(redis.UniversalClient); ok {
			return goredis.Subscriber{Adapter: goredis.Adapter{Client: client}, Universal: universal}
		}
	}
	return goredis.Adapter{Client: client}
}

// text reads a reply that is a string or nil.
func text(command string, reply any) (value string, present bool, err error) {
	switch reply := reply.(type) {
	case nil:
		return "", false, nil
	case string:
		return reply, true, nil
	default:
		return "", false, fmt.Errorf("redislock: unexpected reply to %s: %T where a string or nil was due", command, reply)
	}
}
