package redislock

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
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
		return goRedisSubscriber{goRedis{client}, single.Options()}
	}
	if _, isCluster := client.(clusterClient); isCluster {
		if universal, ok := client.(redis.UniversalClient); ok {
			return universalSubscriber{goRedis{client}, universal}
		}
	}
	return goRedis{client}
}

type goRedis struct{ client GoRedis }

func (g goRedis) Do(ctx context.Context, args ...any) (any, error) {
	reply, err := g.client.Do(ctx, args...).Result()
	return g.result(ctx, reply, err)
}

// result converts a result of go-redis to one of impl.Redis.
func (g goRedis) result(ctx context.Context, reply any, err error) (any, error) {
	if err == nil {
		return reply, nil
	}
	if errors.Is(err, redis.Nil) {
		// go-redis wraps the nil replies of Sentinels, which are no reply to this command, in an error without a type.
		if strings.Contains(err.Error(), "sentinel") {
			return nil, errUnknownPrimary
		}
		return nil, nil
	}
	if cluster, is := g.client.(clusterClient); is && !permanent(err) && !replied(err, "NOSCRIPT") {
		// A dead primary redirects nobody, so go-redis would find its successor only at the next periodic reload.
		cluster.ReloadState(ctx)
	}
	if _, is := g.client.(singleClient); is && redirected(err) {
		return nil, fmt.Errorf("%w: %w", impl.RedisError(err.Error()), errNotClusterClient)
	}
	// The error itself must be the server's. The library also has errors that wrap an answer of the server and mean
	// that the connection is out of step: what those say of this command is unknown.
	if refusal, ok := err.(redis.Error); ok {
		return nil, impl.RedisError(refusal.Error())
	}
	return nil, err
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

// integers reads a reply that is a list of n numbers.
func integers(command string, reply any, n int) ([]int64, error) {
	list, ok := reply.([]any)
	if !ok || len(list) != n {
		return nil, fmt.Errorf("redislock: unexpected reply to %s: %v where %d numbers were due", command, reply, n)
	}
	numbers := make([]int64, n)
	for i, element := range list {
		if numbers[i], ok = element.(int64); !ok {
			return nil, fmt.Errorf("redislock: unexpected reply to %s: element %d is %T, not a number", command, i, element)
		}
	}
	return numbers, nil
}
