package backend

import (
	"context"
	"errors"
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

// limitRequests decides how requests through the application's pool are bounded.
func (b *Backend) limitRequests() {
	read, write := timeouts(b.Pool)
	limit := usualReadTimeout
	if read > 0 {
		limit = min(read, max(b.timeout, usualReadTimeout))
	}
	if read != limit || write <= 0 {
		b.contextLimit = limit
	}
	_, bare := b.Pool.(*redis.Client)
	b.prompt = bare && b.contextLimit == 0 && read <= max(b.timeout, b.Lease/2)
}

// requestContext has a deadline if the client's own timeouts are missing, unknown or too long.
func (b *Backend) requestContext(ctx context.Context) (context.Context, context.CancelFunc) {
	if b.contextLimit == 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, b.contextLimit) //nolint:forbidigo // go-redis needs a deadline on the real clock
}

// call waits for a request until ctx ends or the timeout passes. late gets a reply that comes after that.
func call[T any](
	ctx context.Context, b *Backend, request func(context.Context) (T, error), late func(T, error),
) (T, error) {
	sending, cancel := b.requestContext(context.WithoutCancel(ctx))
	defer cancel()
	reply, err := locker.Call(ctx, b.runtime, b.timeout, func() (T, error) { return request(sending) }, late)
	if errors.Is(err, locker.ErrNoReply) {
		b.sentinel.check()
	}
	return reply, err
}

func (b *Backend) subscribe(channel string) (impl.Subscription, error) {
	ctx := b.runtime.Context
	if b.contextLimit > 0 {
		var cancel context.CancelFunc
		ctx, cancel = b.requestContext(ctx)
		defer cancel()
	}
	return b.redis.(impl.RedisSubscriber).Subscribe(ctx, channel)
}
