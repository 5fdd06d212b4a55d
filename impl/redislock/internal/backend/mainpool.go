package backend

import (
	"context"
	"errors"
	"io"
	"net"
	"os"

	"github.com/redis/go-redis/v9"
)

// pipeliner is a client or one of its connections.
type pipeliner interface{ Pipeline() redis.Pipeliner }

// pooledClient matches *redis.Client, and types that embed it.
type pooledClient interface {
	Conn() *redis.Conn
	Options() *redis.Options
	PoolStats() *redis.PoolStats
}

// runOnMainPool calls run with a pipeline on a connection of the client's main pool, and returns the error of run.
//
// In go-redis, pipelines have a separate pool by default. A renewal would have to dial for that one although
// the main pool has idle connections, and behind Sentinel a dial during an outage does harm; see mayDial.
func runOnMainPool(ctx context.Context, client pipeliner, run func(redis.Pipeliner) error) error {
	pooled, is := client.(pooledClient)
	if !is || pooled.PoolStats().PipelineStats == nil {
		return run(client.Pipeline())
	}
	// A Conn never replaces a broken connection, so this loop makes the retries that the client would have made.
	for retries := pooled.Options().MaxRetries; ; retries-- {
		conn := pooled.Conn()
		err := run(conn.Pipeline())
		_ = conn.Close() // it only returns the connection to the pool
		if retries <= 0 || ctx.Err() != nil || !needsNewConnection(err) {
			return err
		}
	}
}

// needsNewConnection reports whether go-redis would drop the connection and retry on another one: it has failed, or
// leads to a server that is no longer the primary. A Conn makes all other retries by itself, also of failed dials.
func needsNewConnection(err error) bool {
	if failure, is := errors.AsType[*net.OpError](err); is {
		return failure.Op == "read" || failure.Op == "write"
	}
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, os.ErrDeadlineExceeded) ||
		redis.IsReadOnlyError(err)
}
