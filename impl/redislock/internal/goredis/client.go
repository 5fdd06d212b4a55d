// Package goredis is what the Locker shares with the other Redis locks: the adapter for go-redis, scripts, and the
// kinds of errors.
package goredis

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
)

// Doer is the part of a go-redis client that every lock needs.
type Doer interface {
	Do(ctx context.Context, args ...any) *redis.Cmd
}

// Single matches *redis.Client, and types that embed it.
type Single interface {
	Options() *redis.Options
	Pipeline() redis.Pipeliner
}

// Cluster matches *redis.ClusterClient, and types that embed it.
type Cluster interface {
	MasterForKey(ctx context.Context, key string) (*redis.Client, error)
	SlaveForKey(ctx context.Context, key string) (*redis.Client, error)
	Pipeline() redis.Pipeliner
	Options() *redis.ClusterOptions
	ReloadState(ctx context.Context)
}

// Adapter makes a go-redis client an impl.Redis.
type Adapter struct{ Client Doer }

// Library finds the Adapter in a type that embeds it.
func (g Adapter) Library() Adapter { return g }

// Do implements impl.Redis.
func (g Adapter) Do(ctx context.Context, args ...any) (any, error) {
	reply, err := g.Client.Do(ctx, args...).Result()
	return g.Result(ctx, reply, err)
}

// Result converts a result of go-redis to one of impl.Redis.
func (g Adapter) Result(ctx context.Context, reply any, err error) (any, error) {
	if err == nil {
		return reply, nil
	}
	if errors.Is(err, redis.Nil) {
		// go-redis wraps the nil replies of Sentinels, which are no reply to this command, in an error without a type.
		if strings.Contains(err.Error(), "sentinel") {
			return nil, ErrUnknownPrimary
		}
		return nil, nil
	}
	if cluster, is := g.Client.(Cluster); is && !Permanent(err) && !Replied(err, "NOSCRIPT") {
		// A dead primary redirects nobody, so go-redis would find its successor only at the next periodic reload.
		cluster.ReloadState(ctx)
	}
	if _, is := g.Client.(Single); is && Redirected(err) {
		return nil, fmt.Errorf("%w: %w", impl.RedisError(err.Error()), ErrNotClusterClient)
	}
	// The error itself must be the server's. The library also has errors that wrap an answer of the server and mean
	// that the connection is out of step: what those say of this command is unknown.
	if refusal, ok := err.(redis.Error); ok {
		return nil, impl.RedisError(refusal.Error())
	}
	return nil, err
}

// Integers reads a reply that is a list of n numbers.
func Integers(command string, reply any, n int) ([]int64, error) {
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
