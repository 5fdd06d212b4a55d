package redisclient

import (
	"context"
	"sync/atomic"

	goredis "github.com/redis/go-redis/v9"
)

// New makes a machine's go-redis client from its [Options], with the idle connections of the scenario.
// During a partition, a request then leaves on one of them, where it would otherwise wait for a dial.
func New(machine context.Context, options *goredis.Options) *goredis.Client {
	client := goredis.NewClient(options)
	if s := settingsOf(machine); s.IdleConnections > 0 {
		client.AddHook(&poolFiller{client: client, connections: min(s.IdleConnections, client.Options().PoolSize)})
	}
	return client
}

// poolFiller opens connections before the first command. Whoever only makes a client may hold a mutex, and must not
// wait for the network.
type poolFiller struct {
	client      *goredis.Client
	connections int
	begun       atomic.Bool
}

func (f *poolFiller) fill(ctx context.Context) {
	var taken []*goredis.Conn
	for range f.connections {
		conn := f.client.Conn()
		taken = append(taken, conn)
		err := conn.Ping(ctx).Err()
		if err != nil { // the command meets that fault by itself
			break
		}
	}
	for _, conn := range taken {
		_ = conn.Close() // it returns to the pool
	}
}

func (f *poolFiller) ProcessHook(next goredis.ProcessHook) goredis.ProcessHook {
	return func(ctx context.Context, cmd goredis.Cmder) error {
		first := !f.begun.Swap(true)
		if first {
			f.fill(ctx)
		}
		return next(ctx, cmd)
	}
}

func (*poolFiller) DialHook(next goredis.DialHook) goredis.DialHook { return next }

func (*poolFiller) ProcessPipelineHook(next goredis.ProcessPipelineHook) goredis.ProcessPipelineHook {
	return next
}
