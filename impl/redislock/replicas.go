package redislock

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
)

// replicator is a client that may be able to wait for replicas.
type replicator interface {
	canWait() bool
	// waiting returns a client whose commands on key fail unless the replicas acknowledge them in time.
	waiting(key string, replicas int, timeout time.Duration) impl.Redis
}

// singleClient and clusterClient match go-redis's clients, and types that embed them.
type singleClient interface {
	Options() *redis.Options
	Pipeline() redis.Pipeliner
}

type clusterClient interface {
	MasterForKey(ctx context.Context, key string) (*redis.Client, error)
	ForEachShard(ctx context.Context, f func(context.Context, *redis.Client) error) error
	ReloadState(ctx context.Context)
}

func (g goRedis) canWait() bool {
	switch g.client.(type) {
	case singleClient, clusterClient:
		return true
	}
	return false
}

func (g goRedis) waiting(key string, replicas int, timeout time.Duration) impl.Redis {
	return waitingClient{g, key, int64(replicas), timeout}
}

// waitingClient pipelines each command with WAIT, which counts only for the writes of its own connection. A pipeline of
// a ClusterClient could send the two to different nodes, so waitingClient picks the node and follows a redirection.
type waitingClient struct {
	goRedis
	key      string
	replicas int64
	timeout  time.Duration
}

func (w waitingClient) Do(ctx context.Context, args ...any) (any, error) {
	cluster, isCluster := w.client.(clusterClient)
	if !isCluster {
		return w.send(ctx, w.client.(singleClient).Pipeline(), args)
	}
	node, err := cluster.MasterForKey(ctx, w.key)
	if err != nil {
		return nil, err
	}
	reply, err := w.send(ctx, node.Pipeline(), args)
	if !redirected(err) {
		return reply, err
	}
	var target atomic.Pointer[redis.Client]
	_ = cluster.ForEachShard(ctx, func(_ context.Context, node *redis.Client) error { // without a target, err stands
		if strings.HasSuffix(err.Error(), " "+node.Options().Addr) {
			target.Store(node)
		}
		return nil
	})
	if target.Load() == nil {
		return nil, err
	}
	pipeline := target.Load().Pipeline()
	pipeline.Do(ctx, "ASKING")
	return w.send(ctx, pipeline, args)
}

func (w waitingClient) send(ctx context.Context, pipeline redis.Pipeliner, args []any) (any, error) {
	command, wait := pipeline.Do(ctx, args...), pipeline.Do(ctx, "WAIT", w.replicas, w.timeout.Milliseconds())
	_, err := pipeline.Exec(ctx)
	if count, _ := wait.Val().(int64); err == nil && count < w.replicas {
		err = fmt.Errorf("%d of %d replicas acknowledged the write within %v", count, w.replicas, w.timeout)
	}
	return w.result(ctx, command.Val(), err)
}
