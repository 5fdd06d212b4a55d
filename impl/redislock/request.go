package redislock

import (
	"context"
	"sync"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// This file shields the locks from two defaults of go-redis: a request outlasts its context, and is sent
// again if its reply is lost.

// contextIgnorer is a client whose requests do not end with their context.
type contextIgnorer interface{ Library() goredis.Adapter }

// interruptible returns the result of request, or the error of ctx as soon as that ends. The request may then still
// take effect, so undo, unless it is nil, is called when it has returned.
func interruptible[T any](ctx context.Context, l *leased, request func() (T, error), undo func(T)) (T, error) {
	if _, ignores := l.redis.(contextIgnorer); !ignores || ctx.Done() == nil || l.off(contextIgnored) {
		return request()
	}
	var (
		result, zero T
		err          error
		decided      sync.Once
		abandoned    bool
	)
	done := make(chan struct{})
	l.start(func() {
		result, err = request()
		if decided.Do(func() { close(done) }); abandoned && undo != nil {
			undo(result)
		}
	})
	// ranked: a result that has come wins, below
	select {
	case <-done:
	case <-ctx.Done():
	}
	if decided.Do(func() { abandoned = true }); abandoned {
		return zero, ctx.Err()
	}
	return result, err
}

// releasing returns the client for a release script, which replies {1} if the hold was there.
func (l *leased) releasing(server impl.Redis) impl.Redis {
	if l.off(resentReleaseLost) {
		return server
	}
	return &releaseClient{goredis.ResendWatcher{Client: server}}
}

// releaseClient takes any reply to a resent release for a success, since its first execution may have deleted the key.
type releaseClient struct{ watcher goredis.ResendWatcher }

func (c *releaseClient) Do(ctx context.Context, args ...any) (any, error) {
	reply, err := c.watcher.Do(ctx, args...)
	if c.watcher.Resent && err == nil {
		return []any{int64(1)}, nil
	}
	return reply, err
}
