package backend

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// A request that the Locker has given up keeps its connection until go-redis gives up too: after the client's timeout,
// or with ContextTimeoutEnabled at the deadline of its context. Client.WithTimeout is no way to set one, because its
// copy has lost the client's hooks.

// usualReadTimeout is the default of go-redis.
const usualReadTimeout = 5 * time.Second

// timeouts returns those of a client. Zero or less is none, or unknown.
func timeouts(client redis.UniversalClient) (read, write time.Duration) {
	switch client := client.(type) {
	case goredis.Single:
		return client.Options().ReadTimeout, client.Options().WriteTimeout
	case goredis.Cluster:
		return client.Options().ReadTimeout, client.Options().WriteTimeout
	}
	return 0, 0
}

// contextLimit bounds a request through a client whose own timeouts are missing, unknown or too long. Zero is no limit.
func (b *Backend) contextLimit() time.Duration {
	read, write := timeouts(b.Pool)
	limit := usualReadTimeout
	if read > 0 {
		limit = min(read, max(b.timeout, usualReadTimeout))
	}
	if b.Pool == nil || read == limit && write > 0 {
		return 0
	}
	return limit
}

// prompt reports whether the client gives up a silent connection soon enough for a release to be retried.
func (b *Backend) prompt() bool {
	client, bare := b.Pool.(*redis.Client)
	return bare && b.contextLimit() == 0 && client.Options().ReadTimeout <= max(b.timeout, b.Lease/2)
}

func (b *Backend) requestContext(ctx context.Context) (context.Context, context.CancelFunc) {
	if limit := b.contextLimit(); limit > 0 {
		return context.WithTimeout(ctx, limit) //nolint:forbidigo // go-redis needs a deadline on the real clock
	}
	return context.WithCancel(ctx)
}

// call waits for a request until ctx ends or the timeout passes. late gets a reply that comes after that.
func call[T any](
	ctx context.Context, b *Backend, request func(context.Context) (T, error), late func(T, error),
) (T, error) {
	sending, cancel := b.requestContext(context.WithoutCancel(ctx))
	defer cancel()
	return locker.Call(ctx, b.runtime, b.timeout, func() (T, error) { return request(sending) }, late)
}

func (b *Backend) subscribe(channel string) (impl.Subscription, error) {
	ctx := b.runtime.Context
	if b.contextLimit() > 0 {
		var cancel context.CancelFunc
		ctx, cancel = b.requestContext(ctx)
		defer cancel()
	}
	return b.redis.(impl.RedisSubscriber).Subscribe(ctx, channel)
}
